import { expect, onTestFinished, test } from 'vitest';
import { openXterm } from './xterm.ts';

test('a line that is redrawn just before the terminal narrows appears once', async () => {
  const element = document.body.appendChild(document.createElement('div'));
  element.style.cssText = 'width: 800px; height: 300px';
  const xterm = openXterm(element);
  const { terminal, transcript, close } = xterm;
  onTestFinished(() => {
    close();
    element.remove();
  });

  xterm.fit();
  const line = '$ kubectl create deployment welcome --image=nginx:1.22';
  xterm.write(`${line}\r\x1b[J${line}\r\n`);
  element.style.width = '300px';
  xterm.fit();

  await expect.poll(() => terminal.cols).toBeLessThan(line.length);
  await expect.poll(() => transcript().text).toBe(line);

  // With no output queued, the next line is laid out for the new width at once.
  element.style.width = '800px';
  xterm.fit();
  expect(terminal.cols).toBeGreaterThan(line.length);
});
