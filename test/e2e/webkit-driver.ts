// Drives WebKitGTK through classic WebDriver, under Xvfb. Playwright can drive only its own build of WebKit.

import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { freePort } from '../../src/base/lib/testing/free-port.ts';
import type { BrowserTab } from './storage-flows.ts';

export type WebKit = Awaited<ReturnType<typeof launchWebKit>>;

export async function launchWebKit(driverPath: string, configDirectory: string) {
  // Requests reduced motion: without a GPU, animations saturate the main thread.
  mkdirSync(join(configDirectory, 'gtk-3.0'), { recursive: true });
  writeFileSync(join(configDirectory, 'gtk-3.0/settings.ini'), '[Settings]\ngtk-enable-animations=0\n');
  const port = await freePort();
  const driver = spawn('xvfb-run', ['-a', '-s', '-screen 0 1440x900x24', driverPath, `--port=${port}`], {
    detached: true,
    stdio: 'ignore',
    env: { ...process.env, XDG_CONFIG_HOME: configDirectory, WEBKIT_DISABLE_COMPOSITING_MODE: '1' },
  });
  const close = () => void process.kill(-driver.pid!, 'SIGTERM');
  let url = `http://127.0.0.1:${port}`;

  async function send<T>(path: string, parameters: object = {}, method = 'POST'): Promise<T> {
    const response = await fetch(url + path, { method, body: method === 'POST' ? JSON.stringify(parameters) : null });
    const { value } = await response.json();
    if (!response.ok) throw new Error(`${path} ${JSON.stringify(parameters)}: ${value.error}: ${value.message}`);
    return value;
  }

  try {
    await expect(() => fetch(`${url}/status`)).toPass({ timeout: 60_000 });
    const { sessionId } = await send<{ sessionId: string }>('/session', {
      capabilities: {
        alwaysMatch: {
          timeouts: { script: 120_000 },
          'webkitgtk:browserOptions': { args: ['--automation', '--geometry=1440x900'] },
        },
      },
    });
    url += `/session/${sessionId}`;
  } catch (error) {
    close();
    throw error;
  }

  const firstWindow = await send<string>('/window', {}, 'GET');

  /** Waits for an element, and optionally sends it a command. */
  const withElement = (xpath: string, command?: string, parameters?: object) =>
    expect(async () => {
      const [id] = Object.values(await send<object>('/element', { using: 'xpath', value: xpath }));
      if (command) await send(`/element/${id}/${command}`, parameters);
    }).toPass({ timeout: 180_000 });

  /** Commands go to the current window, so each of the tab's selects it first. */
  async function openTab(): Promise<BrowserTab> {
    const { handle } = await send<{ handle: string }>('/window/new', { type: 'window' });
    async function sendToTab<T>(...command: Parameters<typeof send>): Promise<T> {
      await send('/window', { handle });
      return send<T>(...command);
    }
    return {
      goto: (address) => sendToTab('/url', { url: address }),
      evaluate: (code, argument) =>
        sendToTab('/execute/sync', { script: `return (${code})(...arguments)`, args: [argument] }),
      async close() {
        await sendToTab('/window', {}, 'DELETE');
        await send('/window', { handle: firstWindow });
      },
    };
  }

  return {
    close,
    openTab,
    goto: (address: string) => send('/url', { url: address }),
    reload: () => send('/refresh'),
    evaluate: <Args extends unknown[], Result>(code: (...args: Args) => Result, ...args: Args) =>
      send<Awaited<Result>>('/execute/sync', { script: `return (${code})(...arguments)`, args }),
    waitForText: (text: string) => withElement(`//body[contains(., "${text}")]`),
    /** Clicks the enabled button whose text or label starts with `name`. */
    click: (name: string) =>
      withElement(
        `//button[not(@disabled or ancestor::*[@class="lenses"])][starts-with(normalize-space(), "${name}") or starts-with(@aria-label, "${name}")]`,
        'click',
      ),
    chooseFile: (label: string, path: string) =>
      withElement(`//input[@aria-label="${label}"]`, 'value', { text: path }),
  };
}
