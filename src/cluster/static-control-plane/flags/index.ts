// Validates a control-plane component's command line and files, as the real program does when it starts.

import { UsageError } from '../../../base/command/go-flags.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { formatMicroTime } from '../../../kubernetes/api/time.ts';
import { klog } from '../../../kubernetes/api/util/klog.ts';
import type { Component } from '../../config/config.ts';
import { CommandLine, FatalError, quote } from './command-line.ts';
import { etcdSettings } from './etcd.ts';
import { apiServerSettings } from './kube-apiserver.ts';
import { controllerManagerSettings } from './kube-controller-manager.ts';
import { schedulerSettings } from './kube-scheduler.ts';
import type { Settings, StartContext, Startup } from './settings.ts';

const readers: { [C in Component]: (startup: Startup) => Promise<Settings[C]> } = {
  etcd: etcdSettings,
  'kube-apiserver': apiServerSettings,
  'kube-controller-manager': controllerManagerSettings,
  'kube-scheduler': schedulerSettings,
};

/**
 * `args` excludes the program's name. Rejects with the program's last log line as the message. Stays pending while the
 * real program would retry a wrong address.
 */
export async function readSettings<C extends Component>(
  component: C,
  args: readonly string[],
  context: StartContext,
): Promise<Settings[C]> {
  const { clock, host } = context;
  const isEtcd = component === 'etcd';
  // etcd logs JSON with zap, and Kubernetes logs text with klog.
  const zap = (level: string, fields: object) => JSON.stringify({ level, ts: formatMicroTime(clock.now()), ...fields });
  try {
    const flags = new CommandLine(component, args);
    const settings = await readers[component]({ ...context, flags });
    if (flags.unused.size > 0) {
      const names = [...flags.unused].map((name) => `--${name}`).join(', ');
      const msg = `These flags have no effect in Drydock: ${names}`;
      host.log(isEtcd ? zap('warn', { msg }) : klog(clock, 'W', 'flags.go', msg));
    }
    return settings;
  } catch (cause) {
    if (cause instanceof FatalError || cause instanceof UsageError || host.signal.aborted) throw cause;
    const error = messageOf(cause);
    if (isEtcd) throw new FatalError(zap('fatal', { msg: 'failed to start etcd', error }));
    throw new FatalError(klog(clock, 'E', 'run.go', `"command failed" err=${quote(error)}`));
  }
}
