// The audit flags of kube-apiserver. Upstream: apiserver/pkg/server/options/audit.go.

import { klog } from '../../../kubernetes/api/util/klog.ts';
import { parsePolicy } from '../../../kubernetes/apiserver/audit/parse-policy.ts';
import { readFile } from './checks.ts';
import type { CommandLine } from './command-line.ts';
import type { Startup } from './settings.ts';

/** A flag that is missing or 0 sets no limit. */
function readLimit(flags: CommandLine, flag: string): number {
  const value = flags.int(flag) || Infinity;
  if (value < 0) throw new Error(`--${flag} ${value} can't be a negative number`);
  return value;
}

export async function auditSettings(startup: Startup, file: string) {
  const { flags, host, clock } = startup;
  const text = await readFile(startup, file, `loading audit policy file: failed to read file path "${file}": `);
  const warn = (message: string) => host.log(klog(clock, 'W', 'reader.go', message));
  const policy = await parsePolicy(text, warn).catch((error) => {
    throw new Error(`loading audit policy file: ${error.message}: from file ${file}`);
  });

  const path = flags.string('audit-log-path');
  if (!path) {
    flags.unused.add('audit-policy-file');
    return undefined;
  }
  const format = flags.string('audit-log-format') ?? 'json';
  if (!['json', 'legacy'].includes(format)) {
    throw new Error(`invalid audit log format ${format}, allowed formats are "legacy,json"`);
  }
  return {
    policy,
    format,
    path,
    maxAge: readLimit(flags, 'audit-log-maxage'),
    maxBackups: readLimit(flags, 'audit-log-maxbackup'),
    maxSize: readLimit(flags, 'audit-log-maxsize'),
  };
}
