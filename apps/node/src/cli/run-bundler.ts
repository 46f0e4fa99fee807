// This module stays outside the program's own bundles, because the compiler and esbuild locate their files.

export { bundleMachines } from "../sandbox/bundler.ts";
