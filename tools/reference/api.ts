import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Application, type TypeDocOptions } from "typedoc";
import type { PluginOptions } from "typedoc-plugin-markdown";
import { publishedPackages, root } from "../workspace.ts";
import { page } from "./markdown.ts";

/** The messages are documented in the `.proto` files, and the visualizer exports only the path of its page. */
const undocumented = new Set(["@quorate/protos", "@quorate/visualizer"]);

/** The source file of each import specifier of the published packages, such as `@quorate/client/tls`. */
function entryPoints(): ReadonlyMap<string, string> {
  return new Map(
    publishedPackages()
      .filter(({ manifest }) => !undocumented.has(manifest.name))
      .flatMap(({ path, manifest }) =>
        Object.entries(manifest.exports ?? {}).flatMap(([subpath, target]) => {
          const source = (target as Partial<Record<string, string>>)["@quorate/source"];
          // These subpaths serve only other packages of this repository.
          const isInternal = ["@quorate/services", "@quorate/testing"].includes(manifest.name) && subpath !== ".";
          return source === undefined || isInternal
            ? []
            : [[join(root, path, source), join(manifest.name, subpath)] as const];
        }),
      ),
  );
}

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

/** Runs TypeDoc on the public entry points and returns the pages by file name. */
export async function apiPages(): Promise<ReadonlyMap<string, string>> {
  const modules = entryPoints();
  const folder = mkdtempSync(join(tmpdir(), "quorate-api-"));
  const [out, tsconfig] = [join(folder, "out"), join(folder, "tsconfig.json")];
  const compilerOptions = { composite: false, types: ["node"], typeRoots: [join(root, "node_modules/@types")] };
  const project = {
    extends: join(root, "tsconfig.base.json"),
    compilerOptions,
    include: [],
    files: [...modules.keys()],
  };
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
    excludeInternal: true,
    excludeProtected: true,
    // The `types` check does this, with the compiler that builds the packages.
    skipErrorChecking: true,
    logLevel: "Warn",
    validation: { notExported: false },
    ...markdown,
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
    await application.generateOutputs(converted);
    return new Map(readdirSync(out).map((name) => [name, page([readFileSync(join(out, name), "utf8").trimEnd()])]));
  } finally {
    rmSync(folder, { recursive: true });
  }
}
