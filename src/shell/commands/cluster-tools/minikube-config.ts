// minikube config: stores settings in minikube's file. They have no effect on the cluster.

import { withErrorContext } from '../../../base/lib/errors.ts';
import { err } from '../../command.ts';
import type { Call, ToolCommand } from './cli.ts';

/** `action` gets the settings, which are saved if it changes them. */
const command = (
  use: string,
  short: string,
  action: (settings: Map<string, unknown>, call: Call & { name: string }) => string | undefined,
): ToolCommand => ({
  use,
  short,
  async action(call) {
    const { run, args } = call;
    if (args.length !== use.split(' ').length - 1) throw new Error(`usage: minikube config ${use}`);
    const path = `${run.state.home}/.minikube/config/config.json`;
    const text = new TextDecoder().decode(await run.io.files.read(path)) || '{}';
    const settings = withErrorContext(`decode ${path}`, () => new Map(Object.entries(JSON.parse(text))));
    const encode = () => `${JSON.stringify(Object.fromEntries(settings), null, 4)}\n`;
    const before = encode();
    const output = action(settings, { ...call, name: args[0] ?? '' });
    if (encode() !== before) await run.io.files.write(path, encode(), { parents: true });
    return output;
  },
});

export const config: ToolCommand = {
  use: 'config',
  short: 'Store settings, which have no effect here',
  commands: [
    command('get PROPERTY_NAME', 'Print a setting', (settings, { name }) => {
      if (!settings.has(name)) throw new Error('specified key could not be found in config');
      return String(settings.get(name));
    }),
    command('set PROPERTY_NAME PROPERTY_VALUE', 'Store a setting', (settings, { run, name, args }) => {
      settings.set(name, args[1]);
      err(run, `The setting ${name} has no effect on the cluster of this page.\n`);
    }),
    command('unset PROPERTY_NAME', 'Remove a setting', (settings, { name }) => void settings.delete(name)),
    command(
      'view',
      'Print all settings',
      (settings) => [...settings].map(([name, value]) => `- ${name}: ${value}`).join('\n') || undefined,
    ),
  ],
};
