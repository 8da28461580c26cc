import { homedir } from 'node:os';
import { join } from 'node:path';

/** The directory for this user's persistent state. */
export function stateDirectory(env: NodeJS.ProcessEnv = process.env): string {
  const folder =
    process.platform === 'win32'
      ? env['LOCALAPPDATA'] || join(homedir(), 'AppData', 'Local')
      : env['XDG_STATE_HOME'] || join(homedir(), '.local', 'state');
  return join(folder, 'drydock');
}
