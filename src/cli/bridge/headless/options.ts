// The options of a headless cluster, and the token file that they name.

import type { AdjustableClockOptions } from '../../../cluster/cluster-clock.ts';
import type { ClusterConfig, NodeConfig } from '../../../cluster/config/config.ts';
import type { TokenAuthenticator } from '../../../kubernetes/apiserver/auth/authenticator.ts';
import type { DockerSettings } from '../../../nodes/docker/settings.ts';
import type { UnknownProgramPolicy } from '../../../nodes/hollow/unknown-programs.ts';

export interface ServeOptions {
  port: number;
  bindAddress: string;
  kubeconfigOut: string | undefined;
  tokenAuthFile: string | undefined;
  /** Recognizes further tokens. */
  authenticate?: TokenAuthenticator;
  etcdServers: string[];
  dataDir: string | undefined;
  /** Recover a damaged data directory instead of refusing to start. */
  recover?: boolean;
  hollowNodes: number;
  /** Of the first hollow nodes. */
  hollowNodeSettings?: readonly Pick<NodeConfig, 'name' | 'labels' | 'capacity'>[];
  hollowUnknownPrograms?: UnknownProgramPolicy;
  docker?: DockerOptions;
  /** Only print what would be done on Docker hosts. */
  dryRun?: boolean;
  /** Whether the controller manager, the scheduler and nodes run. */
  controllers: boolean;
  /** The names of the controllers that run. Default: all. */
  enabledControllers?: string[] | undefined;
  /** Default: true, except with thousands of nodes. */
  leaderElect?: boolean;
  /** Seeds generated names and the scheduler's tie-breaks. */
  seed?: number | undefined;
  authorizationMode: 'RBAC' | 'AlwaysAllow';
  /** The AdmissionConfiguration's file. */
  admissionConfigFile?: string;
  /** The KubeSchedulerConfiguration's file. */
  schedulerConfigFile?: string;
  /** Built-in etcd members. Default: 3 with a data directory, otherwise 1. */
  etcdMembers?: number;
  /** Milliseconds between etcd compactions; 0 disables them. Default: 5 minutes. */
  compactionInterval?: number;
  /** Record the components' trace and let the conductor hold their gates. Off by default, for throughput. */
  trace?: boolean;
  /** The add-ons to enable, or `true` for the page's default ones. None by default. */
  addons?: boolean | string[];
  viewed?: ViewedOptions;
}

/** For a long-lived cluster that pages attach to. It is tuned like a page's own, and keeps history for rewinding. */
interface ViewedOptions {
  /** Replaces the configuration that the other options imply. */
  config: ClusterConfig;
  /** Labels its resources on the engine. */
  clusterId: string;
  clock: Pick<AdjustableClockOptions, 'offset' | 'remember'>;
  /** Called for each request that arrives at the socket. */
  onRequest(request: Request): void;
}

export interface DockerOptions {
  /** The engines' unix sockets. */
  sockets: string[];
  /**
   * If set, this many nodes share the only engine, and the cluster is configured like the page's. Otherwise each engine
   * is one node.
   */
  nodes?: number;
  settings?: DockerSettings;
  /** The audit log file. */
  log: string;
}

/**
 * Parses a token file as kube-apiserver does: token,user,uid,"group1,group2". Lines without a token are ignored, and
 * the last duplicate wins. Errors name the line.
 */
export function parseTokenFile(text: string): { token: string; user: string; uid: string; groups: string[] }[] {
  return text.split('\n').flatMap((line, i) => {
    if (line.trim() === '' || line.startsWith('#')) return [];
    const cells = cellsOf(line);
    if (cells.length < 3)
      throw new Error(
        `token file line ${i + 1} must have at least 3 columns (token, user name, user uid), found ${cells.length}`,
      );
    const [token = '', user = '', uid = '', groups = ''] = cells;
    if (token === '') return [];
    return [
      {
        token,
        user,
        uid,
        groups: groups
          .split(',')
          .map((name) => name.trim())
          .filter(Boolean),
      },
    ];
  });
}

/** A quoted or an unquoted cell, and the comma or the end of the line after it. */
const csvCell = /\s*(?:"(?<quoted>(?:[^"]|"")*)"|(?<unquoted>[^,]*))\s*(?:,|$)/gy;

/** Parses one CSV line. A quote inside a quoted field is doubled. */
function cellsOf(line: string): string[] {
  const cells = [...line.trimEnd().matchAll(csvCell)].map(({ groups }) => {
    const { quoted, unquoted = '' } = groups ?? {};
    return quoted?.replaceAll('""', '"') ?? unquoted;
  });
  // Drop the extra match at the end of the line, unless it follows a comma.
  return line.trimEnd().endsWith(',') ? cells : cells.slice(0, -1);
}
