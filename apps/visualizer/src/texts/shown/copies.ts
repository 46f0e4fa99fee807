// Replication without Paxos: read the list, change it, and write it back.
const servers = ["A0", "A1", "A2"];
const isEnough = (names: string[]) => names.length >= 1;

function read(disk: Disk, { key }: Read): Copy {
  return disk[key] ?? { value: [] };
}

function write(disk: Disk, { key, value }: Write): object {
  disk[key] = { value };
  return {};
}

async function execute(key: string, action: Action, message: string): Promise<Told> {
  const copies = await ask(servers, read, { key }, isEnough);
  if (!copies.won) return "unknown";
  const longest = copies.answers.reduce((a, b) => (b.value.length > a.value.length ? b : a));
  const value = action(longest.value, message);
  const { won } = await ask(servers, write, { key, value }, isEnough);
  return won ? value : "unknown";
}
