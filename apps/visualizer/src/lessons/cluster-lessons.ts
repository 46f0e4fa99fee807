/** The lessons that run the production replica instead of displayed source code. Their scripts are in `cluster/lesson`. */
export const clusterLessons = [
  {
    id: "witness",
    title: "Two voters and a witness",
    goal: "The cluster survives the loss of a voter, and no read returns stale data.",
  },
  {
    id: "transactions",
    title: "Transactions in one round",
    goal: "Each transfer changes both accounts or neither, even if its proposer crashes.",
  },
  {
    id: "tickets",
    title: "Tickets end the duel",
    goal: "Two competing proposers both finish, in the order of their tickets.",
  },
] as const;

/** An entry of {@link clusterLessons}. */
export type ClusterLessonEntry = (typeof clusterLessons)[number];
