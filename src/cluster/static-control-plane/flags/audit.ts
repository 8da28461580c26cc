// The audit flags of kube-apiserver. Upstream: apiserver/pkg/server/options/audit.go.

import { klog } from '../../../api/util/klog.ts';
import { parsePolicy } from '../../../apiserver/audit/parse-policy.ts';
import { readFile } from './checks.ts';
import type { Startup } from './settings.ts';

export async function auditSettings(startup: Startup, file: string) {
  const { flags, host, clock } = startup;
  const text = await readFile(startup, file, `loading audit policy file: failed to read file path "${file}": `);
  const warn = (message: string) => host.log(klog(clock, 'W', 'reader.go', message));
  const policy = await parsePolicy(text, warn).catch((error) => {
    throw new Error(`loading audit policy file: ${error.message}: from file ${file}`);
  });
  const path = flags.string('audit-log-path');
  if (!path) return void flags.unused.add('audit-policy-file');
  const format = flags.string('audit-log-format') ?? 'json';
  if (!/^(json|legacy)$/.test(format))
    throw new Error(`invalid audit log format ${format}, allowed formats are "legacy,json"`);
  const limit = (name: string, value = flags.int(`audit-log-${name}`) || Infinity) => {
    if (value < 0) throw new Error(`--audit-log-${name} ${value} can't be a negative number`);
    return value;
  };
  return { policy, format, path, maxAge: limit('maxage'), maxBackups: limit('maxbackup'), maxSize: limit('maxsize') };
}
