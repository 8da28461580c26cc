// Declares what Docker and Compose need from the shell that runs them.

import type { ShellFiles } from '../../base/files/shell-files.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { NodeClient } from '../../cluster/node-client.ts';
import type { Service } from '../../kubernetes/api/generated/types.ts';
import type { KubectlIo } from '../kubectl/io.ts';

type Terminal = Pick<KubectlIo, 'stdin' | 'stdout' | 'stderr' | 'tty' | 'hint' | 'signal' | 'ports' | 'clock'>;

export interface DockerIo extends Terminal {
  files: ShellFiles;
  /** The cluster in which to find a Linux node, for its daemon. */
  cluster?: Cluster | undefined;
  /** The node of the ssh session that the command runs in, if any. */
  node?: NodeClient | undefined;
  cwd: string;
  stdoutIsTty: boolean;
  /** The exported variables. */
  environment(): Record<string, string>;
  /** A shell variable, whether it is exported or not. */
  variable(name: string): string | undefined;
  /** The cluster's Services, one of which may be a registry. */
  listServices(): Promise<Service[]>;
}
