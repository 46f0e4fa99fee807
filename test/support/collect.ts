/** Reads an async iterable to its end, and optionally maps each item. */
export async function collect<Item, Mapped = Item>(
  items: AsyncIterable<Item>,
  map?: (item: Item) => Mapped,
): Promise<Mapped[]> {
  const all: Mapped[] = [];
  for await (const item of items) all.push(map === undefined ? (item as unknown as Mapped) : map(item));
  return all;
}
