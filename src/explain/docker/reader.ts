// The inputs of a diagnosis of containers outside Kubernetes. None of them needs the API server.

import type { Instant } from '../../base/lib/async/date-steps.ts';
import type { ContainerInspection, ImageFiles } from '../../kubernetes/cri/inspection.ts';
import type {
  Activity,
  Connections,
  ContainerOptions,
  ContainerRecord,
  ImageRecord,
  MountOptions,
  VolumeRecord,
} from '../../nodes/dockerd/api.ts';
import type { LogLine } from '../observation.ts';
import type { DockerSubjects, Rule, Rules } from '../rules/rule.ts';

/** A service as its Compose files describe it now. */
export interface ComposeService {
  project: string;
  name: string;
  /** The absolute paths of the Compose files. */
  files: string[];
  /** When a Compose file or env file was last modified, in cluster ms. */
  modifiedAt: number;
  dependsOn: Record<string, { condition?: string | undefined; required?: boolean | undefined }>;
  /** The absolute path of its build context, if it has one. */
  buildContext: string | undefined;
  /** What `docker compose up` would create. */
  options: ContainerOptions;
}

/** Each method reads at most once, and resolves with undefined if it cannot. */
export interface DockerReader {
  readonly rules: Rules;
  readonly instant: Instant;
  /** Newest first. */
  readonly containers: readonly ContainerRecord[];
  /** The most recently removed containers, newest first. */
  readonly removed: readonly ContainerRecord[];
  /** Undefined unless the container is running. */
  activity(container: ContainerRecord): Promise<Activity | undefined>;
  /** The last lines of all its runs. */
  log(container: ContainerRecord): Promise<LogLine[] | undefined>;
  inspect(container: ContainerRecord): Promise<ContainerInspection | undefined>;
  imageFiles(container: ContainerRecord): Promise<ImageFiles | undefined>;
  connections(container: ContainerRecord): Promise<Connections | undefined>;
  images(): Promise<ImageRecord[] | undefined>;
  findImage(reference: string): Promise<ImageRecord | undefined>;
  volumes(): Promise<VolumeRecord[] | undefined>;
  /** The relative paths in a volume or bind mount. Undefined if the source is a file. */
  mountFiles(mount: MountOptions): Promise<string[] | undefined>;
  /** The text of one of the terminal's files. */
  readFile(path: string): Promise<string | undefined>;
  /** A relative path starts in the working directory. */
  fileExists(path: string): Promise<boolean>;
  /** Undefined unless Compose created the container, and its files still have that service. */
  serviceOf(container: ContainerRecord): Promise<ComposeService | undefined>;
}

export type DockerRule<Kind extends keyof DockerSubjects> = Rule<DockerSubjects[Kind], DockerReader>;
