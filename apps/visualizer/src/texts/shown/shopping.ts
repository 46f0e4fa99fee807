// A shopping list. Adding an item twice has no effect, so a retry is harmless.
type State = string[];

function add(list: State = [], item: string) {
  if (list.includes(item)) return list;
  return [...list, item];
}

// Each client adds its items in turn, and retries while the outcome is unknown.
async function general(name: string): Promise<string> {
  const items = name === "Lee" ? ["tea", "milk", "oil"] : ["jam", "rice"];
  for (const item of items) {
    let list = await execute("list", add, item);
    while (list === "unknown") list = await execute("list", add, item);
  }
  return "done";
}
