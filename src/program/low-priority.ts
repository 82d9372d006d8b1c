import { defaultsOf } from "../config/schema/editions.ts";
import { isSingleServer } from "../plan/control-plane/hardening/index.ts";
import type { StackContext } from "./context.ts";

/** Whether dashboards, logs and traces yield to the app. On a single server they do in every edition, or a full disk would evict the app first. */
export const hasLowPriority = ({ edition, controlPlane }: StackContext["config"]): boolean =>
  defaultsOf(edition).fitsHosts || (controlPlane.mode === "kubeadm" && isSingleServer(controlPlane));
