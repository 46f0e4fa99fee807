// The jobs that the services give to a machine runner. The sandbox process loads only this entry point.

export * from "./transitions/fingerprint.ts";
export * from "./transitions/job.ts";
