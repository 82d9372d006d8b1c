import { expect, it } from "vitest";
import { runProgram } from "../support/run-program.ts";
import { runnableSections } from "../support/stack-sections.ts";

it.each([false, true])("no service depends on the resources of other services (mesh %s)", async (mesh) => {
  const dependencies = async (count: number) => {
    const services = Object.fromEntries(
      Array.from({ length: count }, (_, index) => [`s${index}`, { image: "app", role: "web", replicas: 1 }]),
    );
    const sections = { ...runnableSections("dev"), services, jobs: {}, ...(mesh && { mesh: { mode: "install" } }) };
    return (await runProgram(sections)).get("s0-deployment").dependencies.length;
  };
  // Otherwise a stack's time and memory grow with the square of its services.
  expect(await dependencies(8)).toBe(await dependencies(2));
});

it("the listeners of the mesh's gateway are created once istiod is ready", async () => {
  const web = { image: "app", role: "web", ingress: { hostname: "shop.example.com" } };
  const sections = { services: { web }, jobs: {}, mesh: { mode: "install" }, ingress: { controller: "istio" } };
  const recording = await runProgram({ ...runnableSections("dev"), ...sections });
  const istiod = recording.resources.find(({ type, name }) => type.endsWith(":Deployment") && name.includes("istiod"));
  expect(recording.get("edge-gateway").dependencies).toContain(istiod?.urn);
});
