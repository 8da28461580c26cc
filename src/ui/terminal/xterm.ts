// xterm in the page's colours: copying with Ctrl-C when something is selected, pasting with Ctrl-V, Shift-Tab to
// leave by keyboard, and speech for screen readers.

import { FitAddon } from '@xterm/addon-fit';
import { WebLinksAddon } from '@xterm/addon-web-links';
import { Terminal } from '@xterm/xterm';
import { manualUrl } from '../../base/lib/manual.ts';
import { announce } from '../common/announce.ts';
import type { Transcript } from './buffer-text.ts';
import { TerminalSpeech } from './terminal-speech.ts';
import '@xterm/xterm/css/xterm.css';

const theme = {
  // Transparent, so that the panel's background shows in either theme. Inverse text uses this colour, but opaque.
  background: '#0c1a2800',
  foreground: '#d9e5ee',
  cursor: '#ef7a4e',
  cursorAccent: '#0c1a28',
  selectionBackground: '#2b4f72',
  black: '#1b2c3d',
  red: '#f58a82',
  green: '#58cba5',
  yellow: '#e6b450',
  blue: '#66b3f0',
  magenta: '#c3a1f2',
  cyan: '#5fd0d6',
  white: '#d9e5ee',
  brightBlack: '#7d93a6',
  brightRed: '#ffaaa3',
  brightGreen: '#86e3c4',
  brightYellow: '#f5d07f',
  brightBlue: '#9bcdf7',
  brightMagenta: '#dcc6f9',
  brightCyan: '#9be6ea',
  brightWhite: '#ffffff',
};

const baseFontSize = 12.5;
/** The terminal is not fitted to an element of this size or less, in pixels. */
const collapsedSize = { width: 40, height: 20 };

export interface Xterm {
  terminal: Terminal;
  /** Use this instead of `terminal.write`. */
  write(data: string | Uint8Array): void;
  fit(): void;
  transcript(): Transcript;
  close(): void;
}

/** Speaks the output of a visible terminal, except for the greeting of one that the user did not ask for. */
function speak(terminal: Terminal, element: HTMLElement): TerminalSpeech {
  let isGreeting = true;
  return new TerminalSpeech(terminal, (text) => {
    const isVisible = element.checkVisibility({ visibilityProperty: true });
    const isWanted = !isGreeting || element.contains(document.activeElement);
    isGreeting = false;
    if (isVisible && isWanted) announce(text, { translate: false });
  });
}

/** Opens a terminal in an element. */
export function openXterm(element: HTMLElement): Xterm {
  const style = getComputedStyle(document.documentElement);
  const terminal = new Terminal({
    allowTransparency: true,
    convertEol: true,
    fontFamily: style.getPropertyValue('--mono').trim() || 'monospace',
    fontSize: baseFontSize,
    lineHeight: 1.2,
    minimumContrastRatio: 4.5,
    scrollback: 5000,
    screenReaderMode: true,
    theme,
  });
  const addon = new FitAddon();
  terminal.loadAddon(addon);
  // Only the manual is linked: most other URLs are inside the cluster, where a browser tab cannot reach them.
  const escapedManualUrl = manualUrl('README.md').replace(/\W/g, '\\$&');
  terminal.loadAddon(new WebLinksAddon(undefined, { urlRegex: new RegExp(`${escapedManualUrl}[\\w/?=-]*`) }));
  terminal.open(element);
  const speech = speak(terminal, element);
  terminal.attachCustomKeyEventHandler((event) => {
    if (event.type !== 'keydown') return true;
    if (event.key === 'Tab' && event.shiftKey) return false;
    if (event.key === 'F2') return false;
    const command = event.ctrlKey || event.metaKey;
    if (command && event.key.toLowerCase() === 'c' && (terminal.hasSelection() || event.shiftKey)) {
      void navigator.clipboard?.writeText(terminal.getSelection());
      terminal.clearSelection();
      event.preventDefault();
      return false;
    }
    // the browser's own paste reaches xterm as a paste event
    return !(command && event.key.toLowerCase() === 'v');
  });

  // Queued output was laid out for the present width, so a resize waits until xterm has parsed it.
  let queuedWrites = 0;
  let isFitDue = false;
  function fit(): void {
    isFitDue = queuedWrites > 0;
    if (isFitDue) return;
    terminal.options.fontSize = baseFontSize * (Number(style.getPropertyValue('--size')) || 1);
    if (element.clientHeight > collapsedSize.height && element.clientWidth > collapsedSize.width) addon.fit();
  }
  function write(data: string | Uint8Array): void {
    queuedWrites++;
    try {
      terminal.write(data, () => {
        queuedWrites--;
        if (isFitDue) fit();
      });
    } catch (error) {
      // xterm discards a write when its buffer is full.
      queuedWrites--;
      throw error;
    }
  }

  return {
    terminal,
    write,
    fit,
    transcript: () => speech.transcript(),
    close: () => {
      speech.dispose();
      terminal.dispose();
    },
  };
}
