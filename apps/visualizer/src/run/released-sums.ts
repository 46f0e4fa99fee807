/**
 * The checksums of example programs that shared links contain, each with the checksum of the program that differs from
 * it only in its comments. Those links replay unchanged on these programs.
 */
export const releasedSums: ReadonlyMap<unknown, number> = new Map([
  [2223105998, 303872559], // engine
  [3840647365, 849428532], // generals
  [1269157900, 659350620], // members
  [156321912, 722548093], // operator
  [2478756527, 4245997362], // orders
  [181361766, 1094499515], // engine without the comparison
  [3393807730, 2666950867], // engine with a quorum of one
  [1661854658, 751275475], // engine that reuses a ballot
  [2340846993, 3332682581], // members without epochs
  [4127990864, 1195375733], // operator for five acceptors
]);
