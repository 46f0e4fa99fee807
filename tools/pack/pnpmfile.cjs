// Lets pnpm find the tarballs beside this file on which quorate's packages depend. It would look for them in the project.
const { resolve } = require("node:path");

exports.hooks = {
  readPackage(manifest) {
    if (!manifest.name?.startsWith("@quorate/")) return manifest;
    for (const [name, range] of Object.entries(manifest.dependencies ?? {})) {
      if (range.startsWith("file:"))
        manifest.dependencies[name] = `file:${resolve(__dirname, range.slice("file:".length))}`;
    }
    return manifest;
  },
};
