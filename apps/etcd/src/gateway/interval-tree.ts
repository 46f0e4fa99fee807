/** The keys from `start` up to, but not including, `end`. */
export interface Interval {
  readonly start: string;
  readonly end: string;
}

interface Node<Item> extends Interval {
  readonly items: Set<Item>;
  readonly priority: number;
  /** The highest `end` in the subtree. */
  reach: string;
  left: Tree<Item>;
  right: Tree<Item>;
}

type Tree<Item> = Node<Item> | undefined;

/** Finds the intervals that contain a key without visiting the others. It is a treap with a node per distinct interval. */
export class IntervalTree<Item extends Interval> {
  #root: Tree<Item>;

  add(item: Item): void {
    const { start, end } = item;
    const [before, found, after] = split(this.#root, item);
    const children = { left: undefined, right: undefined };
    const node = found ?? { start, end, items: new Set<Item>(), priority: Math.random(), reach: end, ...children };
    node.items.add(item);
    this.#root = merge(merge(before, node), after);
  }

  delete(item: Item): void {
    const [before, found, after] = split(this.#root, item);
    found?.items.delete(item);
    this.#root = merge(found?.items.size === 0 ? before : merge(before, found), after);
  }

  forEachContaining(key: string, visit: (item: Item) => void): void {
    search(this.#root, key, visit);
  }
}

function search<Item>(node: Tree<Item>, key: string, visit: (item: Item) => void): void {
  if (node === undefined || key >= node.reach) return;
  search(node.left, key, visit);
  if (key < node.start) return;
  if (key < node.end) for (const item of node.items) visit(item);
  search(node.right, key, visit);
}

function split<Item>(node: Tree<Item>, at: Interval): [before: Tree<Item>, found: Tree<Item>, after: Tree<Item>] {
  if (node === undefined) return [undefined, undefined, undefined];
  const { start, end, left, right } = node;
  if (start === at.start && end === at.end) return [left, link(node, undefined, undefined), right];
  const isBefore = start === at.start ? end < at.end : start < at.start;
  const [before, found, after] = split(isBefore ? right : left, at);
  return isBefore ? [link(node, left, before), found, after] : [before, found, link(node, after, right)];
}

function merge<Item>(low: Tree<Item>, high: Tree<Item>): Tree<Item> {
  if (low === undefined || high === undefined) return low ?? high;
  if (low.priority > high.priority) return link(low, low.left, merge(low.right, high));
  return link(high, merge(low, high.left), high.right);
}

function link<Item>(node: Node<Item>, left: Tree<Item>, right: Tree<Item>): Node<Item> {
  [node.left, node.right, node.reach] = [left, right, node.end];
  for (const child of [left, right]) if (child !== undefined && child.reach > node.reach) node.reach = child.reach;
  return node;
}
