import { expect, it } from "vitest";
import { requireProgram } from "../support/programs.ts";
import { disruptKubernetes, disruptPatroni } from "./support/member-failures.ts";

// Pauses depend on the load of the machine, so these tests print them, and `npm run rehearse -- etcd` limits them.

it("kube-apiserver loses no write or event when members with kubeadm's flags are killed and replaced", async (context) => {
  expect(await disruptKubernetes(context, requireProgram(context, "kube-apiserver"))).toHaveLength(5);
});

it("Patroni with a password keeps its primary when two members and a witness are killed and one is replaced", async (context) => {
  expect(await disruptPatroni(context, 120)).toHaveLength(5);
});
