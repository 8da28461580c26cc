// Envoy's component loggers. At the level debug, each prints the decisions of its component.

import { HttpError } from '../../../base/lib/http/message.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import type { Decision, RequestRecord } from '../../routing/request-record.ts';

const levels = ['trace', 'debug', 'info', 'warning', 'warn', 'error', 'critical', 'off'];
const loggerOf: Record<Decision['type'], string> = {
  protocol: 'http',
  destination: 'router',
  fault: 'filter',
  mirror: 'router',
  timeout: 'router',
  retry: 'router',
  'rate-limit': 'filter',
  'connection-pool': 'pool',
  'outlier-detection': 'upstream',
  tls: 'connection',
  jwt: 'jwt',
  authorization: 'rbac',
};

export class ProxyLogger {
  readonly #host: ContainerHost;
  readonly #levels: Map<string, string>;

  constructor(host: ContainerHost) {
    this.#host = host;
    const level = host.command.find((argument) => argument.startsWith('--proxyLogLevel='))?.split('=')[1] ?? 'warning';
    this.#levels = new Map(
      Object.values(loggerOf)
        .sort()
        .map((name) => [name, level]),
    );
  }

  /** Takes level=LEVEL, NAME=LEVEL or paths=NAME:LEVEL,... and lists the result. */
  setLevels(query: URLSearchParams): string[] {
    const names = [...this.#levels.keys()];
    const changes = [...query].flatMap(([key, value]) => {
      if (key === 'paths') return value.split(',').map((pair) => pair.split(':'));
      return (key === 'level' ? names : [key]).map((name) => [name, value]);
    });
    for (const [name = '', level = ''] of changes) {
      if (!names.includes(name)) throw new HttpError(400, `error: unknown logger name; use ${names.join(', ')}`);
      if (!levels.includes(level)) throw new HttpError(400, `error: unknown logger level; use ${levels.join(', ')}`);
    }
    for (const [name, level] of changes) this.#levels.set(name!, level!);
    return ['active loggers:', ...[...this.#levels].map(([name, level]) => `  ${name}: ${level}`)];
  }

  logDecisions({ startTime, decisions }: RequestRecord): void {
    for (const { type, message } of decisions) {
      const level = this.#levels.get(loggerOf[type]);
      if (level !== 'debug' && level !== 'trace') continue;
      const text = message.replace(/\p{Cc}/gu, ' ');
      this.#host.log(`${new Date(startTime).toISOString()}\tdebug\tenvoy ${loggerOf[type]}\t${text}`);
    }
  }
}
