// A list of orders. The transition appends one order.
type State = string[];

function append(orders: State = [], order: string): State {
  return [...orders, order];
}

// Lee issues three orders and the others one each. Failed orders are not retried.
async function general(name: string): Promise<string> {
  const mine = name === "Lee" ? ["gather", "march", "attack"] : [`report to ${name}`];
  for (const order of mine) {
    await execute("orders", append, order);
  }
  return "done";
}
