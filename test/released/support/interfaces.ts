import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { declaredStability } from "../../../tools/reference/entry-points.ts";
import { findRemovedMembers } from "../../../tools/reference/members.ts";
import { type RunResult, run } from "../../../tools/run.ts";
import { publishedPackages, root } from "../../../tools/workspace.ts";
import { readPackage } from "./archive.ts";
import { withStrictMethods } from "./strict-methods.ts";

/** For each package, the types whose current definition replaces the old one in the comparison. */
export type ExtendedTypes = Readonly<Record<string, readonly string[]>>;

/** The entry points that are documented as internal to this repository. */
const internalEntryPoints = [
  "@quorate/replica/steps",
  "@quorate/services/internal",
  "@quorate/services/runner",
  "@quorate/services/values",
  "@quorate/testing/internal",
];

const privateMembers = /^ *(?:#private|private [\w ()]+);\n/gm;

/** Compiles files of a project with the strictest settings that a user may have. */
export async function compile(project: string, files: readonly string[], paths: object = {}): Promise<RunResult> {
  const compilerOptions = {
    noEmit: true,
    strict: true,
    exactOptionalPropertyTypes: true,
    allowImportingTsExtensions: true,
    skipLibCheck: true,
    target: "es2024",
    module: "nodenext",
    types: ["node"],
    typeRoots: [join(root, "node_modules/@types")],
    paths,
  };
  writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions, files }));
  return await run(join(root, "node_modules/.bin/tsc"), ["-p", project], { cwd: project, deadlineMs: 60_000 });
}

/**
 * Compiles a program that imports every name exported by an old release from the current packages, and assigns every
 * value to its old type. `project` contains the old packages, and is modified. An exported
 * interface also must not have gained a required member, which a user's implementation or mock would lack.
 */
export async function compileAgainstCurrent(project: string, extendedTypes: ExtendedTypes): Promise<RunResult> {
  const paths: Record<string, readonly string[]> = {};
  const lines = [
    "type RequiredKeys<T> = keyof { [K in keyof T as {} extends Pick<T, K> ? never : K]: 0 };",
    "type NewRequired<Name extends string, Old, Now> = `${Name}.${Exclude<RequiredKeys<Now>, RequiredKeys<Old>> & string}`;",
    "declare function expectNone<_ extends 'a new member must be optional'>(): void;",
  ];
  for (const { path, manifest } of publishedPackages()) {
    const folder = join(project, "node_modules", manifest.name);
    // This package was added after that release.
    if (!existsSync(folder)) continue;
    // The compiler treats two packages with the same name and version as identical.
    writeFileSync(join(folder, "package.json"), JSON.stringify({ ...readPackage(folder), version: "0.0.0" }));
    for (const file of globSync("dist/**/*.d.ts", { cwd: folder }).map((found) => join(folder, found))) {
      // Without its private members, a class is compared by its public ones.
      writeFileSync(file, withStrictMethods(readFileSync(file, "utf8").replaceAll(privateMembers, "")));
    }
    // A decoded message has every field of its `.proto` file.
    const frozen = manifest.name !== "@quorate/protos" ? declaredInterfaces(folder) : undefined;
    for (const type of extendedTypes[manifest.name] ?? []) replaceType(type, folder, join(root, path));
    for (const [entry, target] of Object.entries(readPackage(folder).exports ?? {})) {
      const { types } = target as { readonly types?: string };
      const old = join(manifest.name, entry);
      if (types === undefined || internalEntryPoints.includes(old)) continue;
      const now = manifest.exports?.[entry] as { readonly types: string } | undefined;
      const current = `today/${old}`;
      paths[current] = [join(root, path, now?.types ?? "gone")];
      const index = Object.keys(paths).length;
      const exported = [...exportedNames(join(folder, types))];
      const names = exported.map((name) => `${name} as ${name}${index}`);
      lines.push(
        `import type * as old${index} from "${old}";`,
        `import type * as today${index} from "${current}";`,
        `import type { ${names.join(", ")} } from "${current}";`,
        `export const values${index}: typeof old${index} = {} as typeof today${index};`,
        ...exported
          .flatMap((name) => frozen?.get(name) ?? [])
          .map((type) => `expectNone<NewRequired<"${old}: ${type}", old${index}.${type}, today${index}.${type}>>();`),
      );
    }
  }
  writeFileSync(join(project, "interfaces.ts"), lines.join("\n"));
  return await compile(project, ["interfaces.ts"], paths);
}

/**
 * Lists the members of an old release's values and results that the current packages lack, in every entry point that is
 * not internal. Unlike {@link compileAgainstCurrent}, it also covers extended types. `project` must be unmodified.
 */
export function listRemovedMembers(project: string): string[] {
  const stability = declaredStability();
  const entryPoints = publishedPackages().flatMap(({ path, manifest }) => {
    const folder = join(project, "node_modules", manifest.name);
    if (!existsSync(folder)) return [];
    // The compiler treats two packages with the same name and version as identical.
    writeFileSync(join(folder, "package.json"), JSON.stringify({ ...readPackage(folder), version: "0.0.0" }));
    return Object.entries(readPackage(folder).exports ?? {}).flatMap(([entry, target]) => {
      const specifier = join(manifest.name, entry);
      const [old, now] = [target, manifest.exports?.[entry]].map(
        (each) => (each as { types?: string } | undefined)?.types,
      );
      if (old === undefined || stability.get(specifier) === "internal") return [];
      return [{ specifier, released: join(folder, old), current: join(root, path, now ?? "gone") }];
    });
  });
  return findRemovedMembers(entryPoints, join(root, "node_modules/@types"));
}

/** Maps the name of each interface in a package to a reference to it, with `any` for its type parameters. */
function declaredInterfaces(folder: string): ReadonlyMap<string, string> {
  const text = globSync("dist/**/*.d.ts", { cwd: folder }).map((file) => readFileSync(join(folder, file), "utf8"));
  const declarations = text.join("\n").matchAll(/^export interface (\w+)(?:<(.*))?/gm);
  return new Map(
    [...declarations].map(([, name = "", rest]) => {
      if (rest === undefined) return [name, name];
      const nested = /=>|<[^<>]*>/;
      let flat = rest;
      while (nested.test(flat)) flat = flat.replace(nested, "");
      const parameters = flat.replace(/>.*/, "").split(",");
      return [name, `${name}<${parameters.map(() => "any").join(", ")}>`];
    }),
  );
}

/** Returns the names that a declaration file exports, including re-exports. */
function exportedNames(file: string): ReadonlySet<string> {
  const text = readFileSync(file, "utf8");
  const lists = [...text.matchAll(/^export (?:type )?\{([^}]*)\}/gm)].flatMap(([, list = ""]) => list.split(","));
  const listed = lists.map((item) => item.trim().split(" ").at(-1) ?? "");
  const declared = text.matchAll(/^export (?:declare )?(?:type|interface|class|const|function) (\w+)/gm);
  const others = [...text.matchAll(/^export (?:type )?\* from "(.*)\.ts"/gm)];
  return new Set([
    ...listed.filter((name) => name !== ""),
    ...[...declared].map(([, name = ""]) => name),
    ...others.flatMap(([, path = ""]) => [...exportedNames(join(dirname(file), `${path}.d.ts`))]),
  ]);
}

/** Makes an old package re-export a type from the current package instead of declaring it. */
function replaceType(name: string, old: string, current: string): void {
  const declaration = new RegExp(
    `^export (?:(?:type|declare const|declare function) ${name}\\b[^]*?;\\n(?![ }])|(?:declare class|interface) ${name}\\b[^]*?\\n\\}\\n)`,
    "m",
  );
  const filesOf = (folder: string) => globSync("dist/**/*.d.ts", { cwd: folder }).map((file) => join(folder, file));
  const find = (folder: string): string => {
    const declaring = filesOf(folder).filter((file) => declaration.test(readFileSync(file, "utf8")));
    // An internal type may have the name of an exported class.
    const found = declaring.find((file) => readFileSync(file, "utf8").includes(`class ${name} `)) ?? declaring[0];
    if (found === undefined) throw new Error(`${folder} declares no ${name}`);
    return found;
  };
  const replace = (file: string, source: string): void => {
    const reExport = `import { ${name} } from "${source.replace(/\.d\.ts$/, ".js")}";\nexport { ${name} };\n`;
    writeFileSync(file, readFileSync(file, "utf8").replace(declaration, reExport));
  };
  const declares = (file: string): boolean => existsSync(file) && declaration.test(readFileSync(file, "utf8"));
  const counterpartOf = (file: string): string => join(current, file.slice(old.length));
  // The generated codecs have types with the names of the messages, so prefer the files at the same paths.
  const unmoved = filesOf(old).filter((file) => declares(file) && declares(counterpartOf(file)));
  for (const file of unmoved) replace(file, counterpartOf(file));
  if (unmoved.length === 0) replace(find(old), find(current));
}
