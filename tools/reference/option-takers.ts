// Finds the public functions that take options, so that a test can give each an unknown one (R28).
import { join } from "node:path";
import ts from "typescript";
import { root } from "../workspace.ts";
import { entryPoints, listedSpecifiers } from "./entry-points.ts";
import { code, renderPage } from "./markdown.ts";

/** The members of the services serve only the adapters of a node. */
const opaque = new Set(["createServices"]);

/** Lists each entry point, the path from it to a function, and the position of that function's options. */
export function renderOptionTakers(): string {
  // The messages of the wire contract are not options.
  const listed = listedSpecifiers().filter((specifier) => specifier !== "@quorate/protos");
  const modules = [...entryPoints()].filter(([, specifier]) => listed.includes(specifier));
  const program = ts.createProgram(
    modules.map(([file]) => file),
    {
      target: ts.ScriptTarget.ESNext,
      module: ts.ModuleKind.NodeNext,
      strict: true,
      customConditions: ["@quorate/source"],
      types: ["node"],
      typeRoots: [join(root, "node_modules/@types")],
    },
  );
  const checker = program.getTypeChecker();
  const seen = new Set<ts.Type>();
  const lines: readonly string[] = modules
    .toSorted(([, a], [, b]) => (a < b ? -1 : 1))
    .flatMap(([file, specifier]) => {
      const source = program.getSourceFile(file);
      const module = source && checker.getSymbolAtLocation(source);
      if (module === undefined) throw new Error(`${file} is not a module`);
      const found = findInMembers(checker, checker.getTypeOfSymbol(module), "", seen);
      return found.map(([path, position]) => `- ${code(specifier)} ${code(path)} ${position}`);
    });
  const legend = "Each line has an entry point, a function, and the position of its options, counted from 0.";
  return renderPage(["# Functions that take options", legend, [...new Set(lines)].toSorted().join("\n")]);
}

type Found = readonly (readonly [path: string, position: number])[];

function findInMembers(checker: ts.TypeChecker, type: ts.Type, prefix: string, seen: Set<ts.Type>): Found {
  const isOurs = ({ declarations = [], name }: ts.Symbol): boolean =>
    /^\w+$/.test(name) && declarations.some((node) => !node.getSourceFile().fileName.includes("/node_modules/"));
  return type
    .getProperties()
    .filter(isOurs)
    .flatMap((member) => findIn(checker, checker.getTypeOfSymbol(member), prefix + member.name, seen));
}

/** Searches a function, what it returns, and the members of both. */
function findIn(checker: ts.TypeChecker, given: ts.Type, path: string, seen: Set<ts.Type>): Found {
  const type = (checker.getAwaitedType(given) ?? given).getNonNullableType();
  // `checkOptions` is the check itself. A generic type can have ever new instances as its members.
  if (path === "checkOptions" || seen.has(type) || path.split(".").length > 4) return [];
  seen.add(type);
  const found = type.getCallSignatures().flatMap((signature): Found => {
    const position = signature.parameters.findIndex((parameter) => isOptions(checker, parameter));
    const returned = opaque.has(path) ? [] : findIn(checker, signature.getReturnType(), `${path}()`, seen);
    return position < 0 ? returned : [[path, position], ...returned];
  });
  return [...found, ...findInMembers(checker, type, `${path}.`, seen)];
}

function isOptions(checker: ts.TypeChecker, parameter: ts.Symbol): boolean {
  const type = checker.getTypeOfSymbol(parameter).getNonNullableType();
  const name = (type.aliasSymbol ?? type.getSymbol())?.name ?? "";
  return /^(options|bounds)$/.test(parameter.name) || /(Options|Limits)$/.test(name);
}
