export { type Capacity, capacityTable, compareCapacity } from "./capacity.ts";
export { type HostRoom, hostRooms, type Machine, serviceMemoryMiB } from "./host-room.ts";
export { stackRequests } from "./stack-requests.ts";
export { type MeasuredRequests, measuredRequests } from "./measured-requests.ts";
export * from "./other-stacks.ts";
