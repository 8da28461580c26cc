// Istio's API, and the lookup rules that istiod shares with istioctl and the diagnoses.

export * from './common.ts';
export * from './hosts.ts';
export * from './mesh-config.ts';
export * from './names.ts';
export * from './networking.ts';
export * from './protocol.ts';
export * from './resources.ts';
export * from './security.ts';
export * from './sync-status.ts';
export * from './telemetry.ts';
export * from './virtual-service.ts';
export * from './workloads.ts';
