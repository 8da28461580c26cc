// The supported keys of a service's `deploy`.

import { labels } from './assignments.ts';
import { asWritten, fields, oneOf, type Rule, text } from './rules.ts';
import { byteSize, decimal, duration, integer, number } from './value-rules.ts';

const memory: Rule<string> = (value, scope) => byteSize(text(value, scope), scope);

const resources = fields({
  limits: fields({ cpus: decimal, memory, pids: integer }),
  // Compose reserves no CPUs, and a soft memory limit needs swap or a page cache, which containers lack here.
  reservations: fields({ cpus: decimal, memory }),
});

const restartPolicy = fields({
  condition: oneOf(['none', 'on-failure', 'any'], 'none, on-failure or any'),
  max_attempts: number,
  // Only Swarm reads these.
  delay: duration,
  window: duration,
});

const deployFields = fields({
  replicas: number,
  resources,
  restart_policy: restartPolicy,
  // Only Swarm reads these.
  mode: text,
  endpoint_mode: text,
  labels,
  placement: asWritten,
  update_config: asWritten,
  rollback_config: asWritten,
});

export const deploy: Rule<ReturnType<typeof deployFields> | undefined> = (value, scope) =>
  value === null ? undefined : deployFields(value, scope);
