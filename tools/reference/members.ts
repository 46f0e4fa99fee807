import ts from "typescript";

/** An entry point, with the paths of its declaration files in a release and in the workspace. */
export interface EntryPointFiles {
  readonly specifier: string;
  readonly released: string;
  readonly current: string;
}

type Step = readonly [path: string, released: ts.Type, current: ts.Type];

/**
 * Lists the members that a program could reach in a release, and that no longer exist, as in
 * `@quorate/services: createServices().conditions`. It starts at every exported value, and follows properties, instances,
 * results of calls and promises. Each pair of types is reported once, under its shortest path.
 */
export function findRemovedMembers(entryPoints: readonly EntryPointFiles[], typeRoot: string): string[] {
  const program = ts.createProgram(
    entryPoints.flatMap(({ released, current }) => [released, current]),
    {
      strict: true,
      target: ts.ScriptTarget.ES2024,
      module: ts.ModuleKind.NodeNext,
      types: ["node"],
      typeRoots: [typeRoot],
    },
  );
  const checker = program.getTypeChecker();
  const typeOfModule = (file: string): ts.Type => {
    const source = program.getSourceFile(file);
    const symbol = source && checker.getSymbolAtLocation(source);
    if (symbol === undefined) throw new Error(`${file} is not a module`);
    return checker.getTypeOfSymbol(symbol);
  };
  const queue = entryPoints.map(
    ({ specifier, released, current }): Step => [`${specifier}: `, typeOfModule(released), typeOfModule(current)],
  );
  const visited = new Map<unknown, Set<unknown>>();
  const removed: string[] = [];
  for (const [path, given, givenNow] of queue) {
    const [old, now] = [checker.getNonNullableType(given), checker.getNonNullableType(givenNow)];
    // A generic type can have endless instantiations, so it is identified by its declaration.
    const [oldKey, nowKey] = [old, now].map((type) => (isOwn(type.symbol) ? type.symbol : type));
    const partners = visited.get(oldKey) ?? new Set();
    if (old === now || partners.has(nowKey) || path.split(/[.(]/).length > depthMax) continue;
    visited.set(oldKey, partners.add(nowKey));
    for (const member of checker.getPropertiesOfType(old).filter(isPublic)) {
      const name = `${path}${path.endsWith(" ") ? "" : "."}${member.name}`;
      const kept = checker.getPropertyOfType(now, member.name);
      if (kept === undefined || !isPublic(kept)) removed.push(name);
      else queue.push([name, checker.getTypeOfSymbol(member), checker.getTypeOfSymbol(kept)]);
    }
    queue.push(...findResults(checker, [path, old, now]));
  }
  return removed;
}

const depthMax = 12;

/** Pairs what two types yield: the results of calls and constructors, and the contents of promises and collections. */
function findResults(checker: ts.TypeChecker, [path, old, now]: Step): Step[] {
  const resultsOf = (type: ts.Type): readonly ts.Type[] =>
    [...type.getCallSignatures(), ...type.getConstructSignatures()].map((signature) => signature.getReturnType());
  const contentsOf = (type: ts.Type): readonly ts.Type[] =>
    type.symbol === undefined || isOwn(type.symbol) ? [] : checker.getTypeArguments(type as ts.TypeReference);
  const pair = (suffix: string, partsOf: typeof resultsOf): Step[] => {
    const current = partsOf(now);
    return partsOf(old).flatMap((part, index) => (current[index] ? [[path + suffix, part, current[index]]] : []));
  };
  return [...pair("()", resultsOf), ...pair("", contentsOf)];
}

/** Whether a quorate package declares the symbol. Other packages are the same in both programs. */
function isOwn(symbol: ts.Symbol | undefined): boolean {
  const file = symbol?.declarations?.[0]?.getSourceFile().fileName;
  return file !== undefined && !/node_modules\/(?!@quorate\/)/.test(file);
}

function isPublic(member: ts.Symbol): boolean {
  const declaration = member.declarations?.[0];
  if (declaration === undefined || !isOwn(member) || /^(#|__@)/.test(member.name)) return false;
  return (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier) === 0;
}
