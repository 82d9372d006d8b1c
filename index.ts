import { deploy } from "./src/program/deploy.ts";

export const { urls, portForward, images, image, controlPlane, skipped } = await deploy();
