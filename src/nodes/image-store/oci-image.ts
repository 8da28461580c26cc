// Describes an image as Docker builds and stores it: its configuration, with Docker's extensions, and its layers.

import type { Descriptor, ImageConfig } from './bundled-registry.ts';

/** The most layers that Docker builds or loads. */
export const maxLayers = 127;

/** Durations are in nanoseconds. A missing or zero field takes the image's value, or else Docker's default. */
export interface HealthConfig {
  /** ["NONE"], ["CMD", ...words] or ["CMD-SHELL", command]. */
  Test?: string[];
  Interval?: number;
  Timeout?: number;
  StartPeriod?: number;
  StartInterval?: number;
  Retries?: number;
}

export interface DockerConfig extends ImageConfig {
  ExposedPorts?: Record<string, object>;
  Healthcheck?: HealthConfig;
  Shell?: string[];
  OnBuild?: string[];
}

export interface OciImage {
  /** The OCI image configuration. */
  document: {
    architecture?: string;
    os?: string;
    created?: string;
    author?: string;
    config?: DockerConfig;
    rootfs: { type?: string; diff_ids: string[] };
    history?: { created?: string | undefined; created_by?: string; comment?: string; empty_layer?: boolean }[];
  };
  layers: Descriptor[];
}
