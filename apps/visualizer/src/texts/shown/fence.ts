// The lock issues increasing fencing tokens. The wall stores the highest it has seen.
interface State {
  readonly number: number;
  readonly name: string;
}
const nobody: State = { number: 0, name: "" };

// Taking over an expired lock increments the token.
function take(lock: State = nobody, name: string): State {
  return { number: lock.number + 1, name };
}

async function general(name: string): Promise<string> {
  const lock = await execute("lock", take, name);
  if (lock === "unknown") return "unknown";
  const paint = (wall: State = nobody) => (lock.number < wall.number ? wall : lock);
  const wall = await execute("wall", paint, name);
  return wall !== "unknown" && wall.name === name ? "painted" : "came too late";
}
