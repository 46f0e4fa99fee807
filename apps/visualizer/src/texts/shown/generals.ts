// The launch needs two sign-offs. A transition computes the next state.
interface State {
  readonly signed: string[];
  readonly launched: boolean;
}
const nobody: State = { signed: [], launched: false };

function sign(state: State = nobody, name: string): State {
  if (state.launched || state.signed.includes(name)) return state;
  const signed = [...state.signed, name];
  return { signed, launched: signed.length >= 2 };
}

// A general signs off, and retries while the outcome is unknown.
async function general(name: string): Promise<string> {
  let state = await execute("launch", sign, name);
  while (state === "unknown") {
    state = await execute("launch", sign, name);
  }
  return state.launched ? "launched" : "signed off";
}
