import { expect, test } from 'vitest';
import { renderHandout } from './handout.ts';

const contents: Record<string, Uint8Array> = {
  'README.md': new Uint8Array(),
  'lab 1/compose.yaml': new Uint8Array(),
  'lab 1/README.md': new Uint8Array(),
  'lab 1/logo.png': Uint8Array.of(0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a, 0),
};

function render(text: string): HTMLElement {
  const get = (name: string) => contents[name] && { bytes: contents[name], text: '' };
  const holder = document.createElement('div');
  holder.innerHTML = renderHandout('lab 1/README.md', text, { names: Object.keys(contents), get });
  return holder;
}

const valuesOf = (text: string, attribute: string) =>
  [...render(text).querySelectorAll(`[${attribute}]`)].map((element) => element.getAttribute(attribute));

test('links lead to files, folders and headings, and others become text', () => {
  const text = `# Set-up & use
[a](compose.yaml#L2) [b](../README.md) [c](/lab%201/) [d](#set-up--use) [e](missing.md) [f](#missing) [g](https://example.edu)`;
  expect(valuesOf(text, 'data-go')).toEqual(['lab 1/compose.yaml', 'README.md', 'lab 1/README.md', '#set-up--use']);
  expect(valuesOf(text, 'href')).toEqual(['https://example.edu']);
  expect(render(text).querySelector('p')?.textContent).toBe('a b c d e f g');
});

test('a link to the top folder leads to its README, and one above it becomes text', () => {
  expect(valuesOf('[a](../) [b](/) [c](..) [d](../../)', 'data-go')).toEqual(['README.md', 'README.md', 'README.md']);
});

test("a link to localhost does not lead to the student's computer", () => {
  const text =
    '[a](http://localhost:8080/) http://127.0.0.1:5000/a?b [c](http://0.0.0.0) [d](http://localhost.example)';
  expect(valuesOf(text, 'data-go')).toEqual([
    'http://localhost:8080/',
    'http://localhost:5000/a?b',
    'http://localhost/',
  ]);
  expect(valuesOf(text, 'href')).toEqual(['http://localhost.example']);
});

test('only shell blocks without prompts can be run', () => {
  const block = (language: string, text: string) => `\`\`\`${language}\n${text}\n\`\`\`\n`;
  const text = block('sh', 'docker ps\n# all\ndocker ps -a') + block('', 'output') + block('bash', '$ ls\na.txt');
  expect(valuesOf(text, 'data-run')).toEqual(['docker ps', 'docker ps -a']);
});

test('a block with a multi-line command can be run although it starts with a comment', () => {
  const script = 'docker run \\\n  nginx';
  expect(valuesOf(`\`\`\`sh\n# Start the server\n${script}\n\`\`\``, 'data-run')).toEqual([script]);
  expect(valuesOf('```sh\n# docker run \\\n  # nginx\n```', 'data-run')).toEqual([]);
});

test('shows pictures among the files, and loads none from elsewhere', () => {
  const sources = valuesOf('![a](logo.png) ![b](https://example.edu/b.png) ![c](missing.png)', 'src');
  expect(sources).toEqual([expect.stringMatching(/^data:image\/png;base64,/)]);
});

test('removes front matter, scripts and buttons, and keeps the marks of a task list', () => {
  const text = `---\ntitle: Lab\n---\n- [x] a\n- [ ] b

<script>alert(1)</script><a href="javascript:alert(1)" onclick="alert(1)">c</a><button data-run="rm a">d</button>`;
  const holder = render(text);
  expect(holder.textContent?.replace(/\s+/g, ' ').trim()).toBe('☑ a ☐ b cd');
  expect(holder.querySelector('a, button, script')).toBeNull();
});
