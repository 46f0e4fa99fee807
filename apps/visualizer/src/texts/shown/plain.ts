// An acceptor stores one slot per key, and responds only after writing it to disk.
const blank: Slot = { promised: 0, accepted: 0, value: undefined };

function promise(disk: Disk, { key, ballot }: Prepare): Slot | Refusal {
  const slot = disk[key] ?? blank;
  if (ballot <= slot.promised) return { refused: slot.promised };
  disk[key] = { ...slot, promised: ballot };
  return slot;
}

function accept(disk: Disk, { key, ballot, value }: Accept): Accepted | Refusal {
  const slot = disk[key] ?? blank;
  if (ballot < slot.promised) return { refused: slot.promised };
  disk[key] = { promised: ballot, accepted: ballot, value };
  return { accepted: ballot };
}

// A proposer updates a key with a pure function. It gets a new id on every restart.
const proposer: Proposer = { counter: 0 };
const isQuorum = (names: string[]) => 2 * names.length > acceptors.length;

function learn(refused: Ballot): void {
  self.counter = Math.max(self.counter, Math.floor(refused / 100));
}

async function execute(key: string, action: Action, message: string): Promise<Told> {
  for (;;) {
    const ballot = 100 * ++self.counter + self.id;
    const promises = await ask(acceptors, promise, { key, ballot }, isQuorum);
    if (!promises.won) {
      learn(promises.refused);
      continue;
    }
    const latest = promises.answers.reduce((a, b) => (b.accepted > a.accepted ? b : a));
    const value = action(latest.value, message);
    const { won, refused } = await ask(acceptors, accept, { key, ballot, value }, isQuorum);
    if (!won) learn(refused);
    return won ? value : "unknown";
  }
}
