/** The edit distance, counting insertions, deletions, substitutions and transpositions. */
export function editDistance(from: string, to: string): number {
  const rows: number[][] = [Array.from({ length: to.length + 1 }, (_, column) => column)];
  const distanceAt = (row: number, column: number): number => rows[row]?.[column] ?? Number.POSITIVE_INFINITY;
  for (let row = 1; row <= from.length; row++) {
    const line = [row];
    rows.push(line);
    for (let column = 1; column <= to.length; column++) {
      const isSame = from[row - 1] === to[column - 1];
      const isSwapped = from[row - 1] === to[column - 2] && from[row - 2] === to[column - 1];
      line.push(
        Math.min(
          distanceAt(row - 1, column) + 1,
          distanceAt(row, column - 1) + 1,
          distanceAt(row - 1, column - 1) + (isSame ? 0 : 1),
          isSwapped ? distanceAt(row - 2, column - 2) + 1 : Number.POSITIVE_INFINITY,
        ),
      );
    }
  }
  return distanceAt(from.length, to.length);
}

/**
 * The name that `given` most likely stands for, if any is near. Case and separators do not count. A name is near if it
 * needs at most one edit per three letters, or if one of the two contains the other.
 */
export function nearestName(given: string, names: readonly string[]): string | undefined {
  const letters = lettersOf(given);
  const near = names.flatMap((name) => {
    const meant = lettersOf(name);
    const distance = editDistance(letters, meant);
    const overlaps =
      Math.min(letters.length, meant.length) >= 2 && (meant.includes(letters) || letters.includes(meant));
    return overlaps || distance <= meant.length / 3 ? [{ name, distance }] : [];
  });
  return near.toSorted((a, b) => a.distance - b.distance)[0]?.name;
}

/** The name can come from a request, and the cost of comparing it grows with its length. */
function lettersOf(name: string): string {
  return name
    .slice(0, 64)
    .toLowerCase()
    .replaceAll(/[-_. ]/g, "");
}
