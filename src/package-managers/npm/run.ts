// The shortcut for `npm start`, `npm test` and `npm run NAME`: shell code that runs the script without starting npm.

import { shellQuote } from '../../lib/shell-quote.ts';
import { assume, assumeNone, type Invocation } from './invocation.ts';

export function runScript({ args, directory, manifest }: Invocation): string {
  const isRun = args[0]?.startsWith('run');
  const [event = '', ...extra] = args.slice(isRun ? 1 : 0);
  const { name, version, scripts = {}, engines = {} } = manifest;
  const script = scripts[event];
  assume(typeof script === 'string' && script && extra.length === 0, 'a script and no other argument');
  assume(!/npm_(config|execpath)/.test(script), "a script that does not use npm's configuration");
  assumeNone(scripts, `pre${event} post${event}`);
  assumeNone(manifest, 'config bin');

  const ancestors = directory
    .replace(/\/$/, '')
    .split('/')
    .map((_, i, parts) => parts.slice(0, parts.length - i).join('/'));
  const variables = {
    INIT_CWD: directory,
    NODE: '/usr/bin/node',
    npm_node_execpath: '/usr/bin/node',
    npm_command: isRun ? 'run-script' : event,
    npm_lifecycle_event: event,
    npm_lifecycle_script: script,
    npm_package_json: `${ancestors[0]}/package.json`,
    npm_package_name: name,
    npm_package_version: version,
    ...Object.fromEntries(Object.entries(engines).map(([key, range]) => [`npm_package_engines_${key}`, range])),
  };
  const assignments = Object.entries(variables).flatMap(([key, value]) => {
    if (value === undefined) return [];
    assume(/^\w+$/.test(key) && typeof value === 'string', 'plain names and text values');
    return `export ${key}=${shellQuote(value)}`;
  });
  const banner = `\n> ${name && version ? `${name}@${version} ` : ''}${event}\n> ${script.trim().replaceAll('\n', '\n> ')}\n\n`;
  return [
    ...assignments,
    `export PATH=${shellQuote(ancestors.map((each) => `${each}/node_modules/.bin`).join(':'))}:"$PATH"`,
    `printf %s ${shellQuote(banner)}`,
    `supervise /bin/sh -c ${shellQuote(script)}`,
  ].join('\n');
}
