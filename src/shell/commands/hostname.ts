// Debian's options for BusyBox's hostname.

import { Flags, flagList } from '../../base/command/flags.ts';
import { err, out, type ShellCommand, warnIgnored } from '../command.ts';
import { programCommands } from '../wasm/commands.ts';

const specs = flagList('a|alias A|all-fqdns d|domain f|fqdn long i|ip-address I|all-ip-addresses s|short h|help');
const busyboxOptions: Record<string, string> = { A: '-f', I: '-i', h: '--help' };

export const hostname: ShellCommand = async (args, run) => {
  const flags = new Flags(specs);
  const { args: names } = flags.parse(args, {
    style: 'getopt',
    onError: ({ flag }) => warnIgnored('hostname', flag, run),
  });
  if (names.length > 0) {
    err(run, 'hostname: you must be root to change the host name\n');
    run.io.hint?.("The terminal's host name cannot be changed, even with sudo.");
    return 1;
  }
  if (flags.bool('alias')) {
    out(run, '\n');
    return 0;
  }
  const given = specs.filter(({ name }) => flags.bool(name));
  // --long has no letter of its own, and means -f.
  const options = given.map(({ short = 'f' }) => busyboxOptions[short] ?? `-${short}`);
  return programCommands.hostname!(options, run);
};
