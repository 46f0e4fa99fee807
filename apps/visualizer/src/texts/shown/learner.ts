// Lee signs off. Ross is a learner: he watches and never writes.
interface State {
  readonly signed: string[];
}

function sign(state: State = { signed: [] }, name: string): State {
  return { signed: [...state.signed, name] };
}

// An acceptor reports what it has accepted, without making a promise.
function tell(disk: Disk, { key }: { readonly key: string }): Slot {
  return disk[key] ?? blank;
}

// A value is chosen once a majority has accepted it at the same ballot.
async function watch(key: string): Promise<State> {
  for (;;) {
    const { answers } = await ask(acceptors, tell, { key }, isQuorum);
    const newest = answers.reduce((a, b) => (b.accepted > a.accepted ? b : a), { ...blank, from: "" });
    const same = answers.filter(({ accepted }) => accepted === newest.accepted);
    if (newest.value !== undefined && isQuorum(same.map(({ from }) => from))) return newest.value;
  }
}

async function general(name: string): Promise<string> {
  if (name === "Ross") {
    const seen = await watch("launch");
    return `saw ${seen.signed.join(" and ")}`;
  }
  await execute("launch", sign, name);
  return "signed off";
}
