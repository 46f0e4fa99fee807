// The orders as a log: each entry is a separate write-once register.
type State = string;

function once(chosen: State | undefined, order: string): State {
  return chosen ?? order;
}

// If an entry is taken, the general learns its order and tries the next entry.
async function general(name: string): Promise<string> {
  const order = `report to ${name}`;
  for (let place = 1; ; place++) {
    const chosen = await execute(`order ${place}`, once, order);
    if (chosen === order) return `order ${place}`;
  }
}
