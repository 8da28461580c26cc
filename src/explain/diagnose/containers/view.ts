// A container as the checks see it, whether it runs in a pod or outside Kubernetes.

import type { Container } from '../../../kubernetes/api/generated/types.ts';
import type { ContainerInspection, ImageFiles, PathAccess, SourceLine } from '../../../kubernetes/cri/inspection.ts';
import type { Cause } from '../../causes/cause.ts';
import type { ObjectKey } from '../../explanation.ts';
import type { FieldObservation, LogLine, LogObservation } from '../../observation.ts';
import type { ContainerSubjects, Rule, Rules } from '../../rules/rule.ts';
import type { MessageType } from './log-patterns.ts';
import type { Platform } from './wording.ts';

/** The settings that findings cite, other than variables and mounts. `command` replaces the image's entrypoint. */
export type Setting = 'image' | 'command' | 'args' | 'workingDir' | 'memoryLimit' | 'user' | 'readOnlyRoot';

export interface Variable {
  name: string;
  /** As the program gets it; undefined if that is not known. If it `isSecret`, it is compared but never printed. */
  value: string | undefined;
  /** The value comes from a Secret, at least in part. */
  isSecret?: boolean | undefined;
  /** 'env': the container's own settings. 'Service': a variable that Kubernetes sets for a Service. */
  from: 'image' | 'env' | 'Service' | 'ConfigMap' | 'Secret';
  /** "the key `url` of the ConfigMap `settings`" */
  origin: string;
  /** The definition, with the value as it is written there. */
  field: FieldObservation;
}

export interface Mount {
  mountPath: string;
  /** 'bind': a directory or file of the host. 'projected': the read-only files of a ConfigMap, Secret or the like. */
  type: 'bind' | 'volume' | 'projected';
  /** "the volume `config`", "the bind mount of /home/me/app" */
  source: string;
  readOnly: boolean;
  subPath?: string | undefined;
  /** The paths in the source, relative to it, if they are known. */
  files?: readonly string[] | undefined;
  /** The permissions of a projected volume's files. */
  mode?: number | undefined;
  /** Its pod has an fsGroup. */
  hasGroup?: boolean | undefined;
  field: FieldObservation;
}

export interface Destination {
  /** An IP address or a host name. */
  address: string;
  port?: number | undefined;
}

/** Each fault is undefined if no obstacle is found. Its evidence need not include the log line; the caller adds that. */
interface ContainerNetwork {
  /** Why the container cannot resolve a name. */
  lookupFault(host: string): Promise<Cause | undefined>;
  /** Why it cannot connect to a destination, which may be a loopback address. */
  dialFault(destination: Destination): Promise<Cause | undefined>;
  /** For an error that names no destination: why a connection that it recently opened cannot succeed. */
  recentDialFault?(): Promise<Cause | undefined>;
  /** The containers at an address. Without one, those that it recently connected to or that its variables name. */
  peers(address?: string): Promise<ContainerView[]>;
}

export interface LoggedError {
  line: string;
  /** The first row of log-patterns.ts that matches it, and what that captures. */
  type: MessageType | undefined;
  name: string;
  /** The log that has `line`. */
  lines: readonly string[];
  /** Cluster ms. */
  time: number | undefined;
  /** `line` as evidence. */
  logged: LogObservation;
}

/** Its functions are called repeatedly, so they must cache what is slow to read. */
export interface ContainerView {
  platform: Platform;
  rules: Rules;
  /** Its pod, or the container itself outside Kubernetes. */
  key: ObjectKey;
  /**
   * Its own settings in Kubernetes' terms, without the image's defaults. The checks read `name`, `image`, `command`,
   * `args`, `workingDir`, `stdin`, `resources.limits.memory` and `securityContext`.
   */
  spec: Container;
  /** A setting as the platform names it, whether or not it is set. */
  field(setting: Setting): FieldObservation;
  /** The last non-empty lines, trimmed, of this instance or the `previous` one. Undefined if they cannot be read. */
  log(previous?: boolean): Promise<LogLine[] | undefined>;
  inspect(): Promise<ContainerInspection | undefined>;
  imageFiles(): Promise<ImageFiles | undefined>;
  access?(path: string): Promise<PathAccess | undefined>;
  /** The notable lines of the programs in its mounts (see `notableLines`), by their paths in the container. */
  mountedSource?(): Promise<SourceLine[]>;
  /** One for each name, including those of the image. */
  variables(): Promise<Variable[]>;
  /** For a variable that it lacks: a definition that does not reach it, such as a key of a ConfigMap. */
  unusedDefinition?(name: string): Promise<Cause | undefined>;
  mounts(): Promise<Mount[]>;
  network: ContainerNetwork;
  /** The checks of an error that only this platform has. `found`: what the common checks found. */
  explainError?(error: LoggedError, found: readonly Cause[]): Promise<Cause[]>;
  /** The command that shows its log. */
  logsCommand(previous?: boolean): string;
}

export type ContainerRule<Kind extends keyof ContainerSubjects> = Rule<ContainerSubjects[Kind], ContainerView>;
export type ErrorRule = ContainerRule<'loggedError'>;
