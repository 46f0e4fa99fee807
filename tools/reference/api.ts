import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  Application,
  type DeclarationReflection,
  type ProjectReflection,
  ReflectionKind,
  type TypeDocOptions,
} from "typedoc";
import type { PluginOptions } from "typedoc-plugin-markdown";
import { root } from "../workspace.ts";
import { declaredStability, entryPoints, listedSpecifiers } from "./entry-points.ts";
import { code, renderPage } from "./markdown.ts";
import { renderOptionTakers } from "./option-takers.ts";

const markdown: PluginOptions = {
  outputFileStrategy: "modules",
  flattenOutputFiles: true,
  hidePageHeader: true,
  hideBreadcrumbs: true,
  useCodeBlocks: true,
  useHTMLAnchors: true,
  expandObjects: true,
  expandParameters: true,
  sanitizeComments: true,
  indexFormat: "table",
  parametersFormat: "table",
  interfacePropertiesFormat: "table",
  classPropertiesFormat: "table",
  typeAliasPropertiesFormat: "table",
  typeDeclarationFormat: "table",
  propertyMembersFormat: "table",
  enumMembersFormat: "table",
  tableColumnSettings: { hideModifiers: true, hideInherited: true, hideOverrides: true, hideSources: true },
};

/** Returns the API reference of the stable entry points, by file name. */
export async function renderApiPages(): Promise<ReadonlyMap<string, string>> {
  const stability = declaredStability();
  const stable = new Map([...entryPoints()].filter(([, specifier]) => stability.get(specifier) === "stable"));
  return await withTypeDoc(stable, { excludeInternal: true }, async (project, application, out) => {
    await application.generateOutputs(project);
    return new Map(
      readdirSync(out).map((name) => [name, renderPage([readFileSync(join(out, name), "utf8").trimEnd()])]),
    );
  });
}

/** Returns the exported names of each public entry point, by file name, so that a new export shows in a diff. */
export async function renderExportLists(): Promise<ReadonlyMap<string, string>> {
  const listed = listedSpecifiers();
  const modules = new Map([...entryPoints()].filter(([, specifier]) => listed.includes(specifier)));
  return await withTypeDoc(modules, { excludeExternals: false }, async ({ children = [] }) => {
    const reports = children.map((module) => {
      const file = `${module.name.replace("@quorate/", "").replaceAll("/", "-")}.md`;
      return [file, renderPage([`# ${module.name}`, exportedNames(module).toSorted().join("\n")])] as const;
    });
    return new Map([...reports, ["options.md", renderOptionTakers()]]);
  });
}

function exportedNames({ children = [] }: DeclarationReflection, prefix = ""): readonly string[] {
  return children.flatMap((child) => {
    if (child.kindOf(ReflectionKind.Namespace)) return exportedNames(child, `${child.name}.`);
    const { name } = child.isReference() ? child.getTargetReflectionDeep() : child;
    return `- ${code(prefix + child.name)}${name === child.name ? "" : `, an alias of ${code(name)}`}`;
  });
}

async function withTypeDoc<Result>(
  modules: ReadonlyMap<string, string>,
  overrides: TypeDocOptions,
  render: (project: ProjectReflection, application: Application, out: string) => Promise<Result>,
): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-api-"));
  const [out, tsconfig] = [join(folder, "out"), join(folder, "tsconfig.json")];
  const base: { compilerOptions: object } = JSON.parse(readFileSync(join(root, "tsconfig.base.json"), "utf8"));
  const compilerOptions = {
    ...base.compilerOptions,
    // TypeDoc's older compiler knows ES2026 only as `esnext`, and rejects a configuration that extends one with it.
    target: "esnext",
    lib: ["esnext"],
    composite: false,
    types: ["node"],
    typeRoots: [join(root, "node_modules/@types")],
  };
  const project = { compilerOptions, include: [], files: [...modules.keys()] };
  const options: TypeDocOptions = {
    name: "TypeScript API",
    plugin: [import.meta.resolve("typedoc-plugin-markdown")],
    entryPoints: [...modules.keys()],
    tsconfig,
    out,
    readme: "none",
    groupOrder: ["Functions", "Classes", "Variables", "Interfaces", "*"],
    disableSources: true,
    excludeExternals: true,
    excludeProtected: true,
    // The `types` check does this, with the compiler that builds the packages.
    skipErrorChecking: true,
    logLevel: "Warn",
    validation: { notExported: false },
    ...markdown,
    ...overrides,
  };
  try {
    writeFileSync(tsconfig, JSON.stringify(project));
    const application = await Application.bootstrapWithPlugins(options);
    // TypeDoc names a module after its path, and users know it by its import specifier.
    application.converter.on("createDeclaration", (context, reflection) => {
      if (reflection.parent?.isProject() !== true) return;
      const file = context.getSymbolFromReflection(reflection)?.declarations?.[0]?.getSourceFile().fileName ?? "";
      reflection.name = modules.get(file) ?? reflection.name;
    });
    const converted = await application.convert();
    if (converted === undefined) throw new Error("TypeDoc could not read the packages; see the messages above");
    return await render(converted, application, out);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
