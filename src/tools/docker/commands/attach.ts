// docker attach.

import { bool, text } from '../../../base/command/flags.ts';
import { relayAttached } from '../attach.ts';
import { type Context, DaemonClient, type DockerCommand } from '../client.ts';
import { defaultDetachKeys, parseDetachKeys } from '../detach-keys.ts';

export const detachKeysFlag = text('detach-keys', 'The keys that detach from a container with a TTY', {
  default: defaultDetachKeys,
});

export const detachKeysOf = ({ flags }: Context): number[] =>
  parseDetachKeys(flags.string('detach-keys') || defaultDetachKeys);

export const attach: DockerCommand = {
  use: 'attach CONTAINER',
  short: "Connect the terminal to a running container's input and output",
  arity: [1, 1],
  flags: [
    detachKeysFlag,
    bool('no-stdin', 'Do not attach standard input'),
    bool('sig-proxy', 'Send SIGINT to a container without a TTY on Ctrl-C', { default: 'true' }),
  ],
  async action(context) {
    const { daemon, io, flags, args, podman } = context;
    const detachKeys = detachKeysOf(context);
    const { status, options, restarting } = await daemon.call('container', args[0] ?? '');
    if (restarting) throw new Error('You cannot attach to a restarting container, wait until it is running');
    if (status.state !== 'running') throw new Error('You cannot attach to a stopped container, start it first');
    const stdin = Boolean(options.stdin) && !flags.bool('no-stdin');
    if (stdin && options.tty && !io.tty) throw new Error('the input device is not a TTY');

    const process = await daemon.open('attach', status.id, stdin);
    const code = await relayAttached(io, process, { stdin, tty: options.tty, detachKeys }).catch(async (error) => {
      if (io.signal?.aborted && flags.bool('sig-proxy') && !options.tty) {
        // It may have exited in the meantime.
        await new DaemonClient({ ...io, signal: undefined }).call('kill', status.id, 'INT').catch(() => {});
      }
      throw error;
    });
    if (code === undefined && !podman) throw new Error('read escape sequence');
    return code;
  },
};
