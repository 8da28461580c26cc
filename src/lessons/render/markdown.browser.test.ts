import { expect, onTestFinished, test } from 'vitest';
import { renderInline, renderMarkdown } from './markdown.ts';

test('renders formatting and removes active content', () => {
  expect(renderMarkdown('**A** `b`\n\n```yaml\nkind: Pod\n```')).toBe(
    '<p><strong>A</strong> <code translate="no">b</code></p>\n<pre><code translate="no">kind: Pod\n</code></pre>\n',
  );
  const dirty = renderMarkdown(
    '<img src=x onerror=alert(1)><script>x</script><a href="javascript:x">y</a><p style="x" class="btn" data-run="kubectl delete ns default" onclick="y">z</p><button data-run="x">b</button>',
  );
  expect(dirty).not.toMatch(/script|onerror|onclick|style|img|class|data-|button/);
});

test('links open in a new tab or navigate within the page', () => {
  expect(renderInline('[a](https://kubernetes.io)')).toBe(
    '<a href="https://kubernetes.io" target="_blank" rel="noopener noreferrer">a</a>',
  );
  expect(renderInline('[**a**](web.yaml#spec.replicas) [b](show:Pod/web) [c](timeline:web)')).toBe(
    '<button type="button" data-go="web.yaml#spec.replicas"><strong>a</strong></button> <button type="button" data-go="show:Pod/web">b</button> <button type="button" data-go="timeline:web">c</button>',
  );
  expect(renderInline('[a](#lesson/probes/1)')).toBe('<a href="#lesson/probes/1">a</a>');
  expect(renderInline('[a](#other)')).not.toContain('href');
  expect(renderInline('[a](data:text/html,x) [b](/etc/x) [c](javascript:alert(1)//a.yaml)')).not.toMatch(/href|data-/);
});

test('each command gets a run button, and multi-line commands share one', () => {
  const runs = (markdown: string) => {
    const holder = document.createElement('div');
    holder.innerHTML = renderMarkdown(markdown);
    return [...holder.querySelectorAll<HTMLElement>('[data-run]')].map((button) => button.dataset['run']);
  };
  expect(runs('```\n# all\nkubectl get pods\n\nkubectl get "nodes"\n```')).toEqual([
    'kubectl get pods',
    'kubectl get "nodes"',
  ]);
  expect(runs('```sh\nkubectl get pods \\\n  -o wide\n```')).toEqual(['kubectl get pods \\\n  -o wide']);
  const loop = 'for i in 1 2; do echo $i; done';
  expect(runs(`\`\`\`\n${loop}\nls\n\`\`\``)).toEqual([loop, 'ls']);
  expect(runs('```\nfor i in 1 2\ndo echo $i\ndone\n```')).toHaveLength(1);
  expect(runs('```text\nkubectl get pods\n```')).toEqual([]);
  expect(runs('```node\nhostname\n```')).toEqual(['hostname']);
  expect(renderMarkdown('```node\nhostname\n```')).toContain('data-on="node"');
});

test('reference links use definitions from anywhere in the lesson', () => {
  const links = { docs: { href: 'https://kubernetes.io/docs/' } };
  for (const render of [renderMarkdown, renderInline])
    expect(render('See [the manual][Docs].', { links })).toContain('<a href="https://kubernetes.io/docs/"');
});

test.each(['web.yaml#spec.containers[0].image', 'timeline:Pod web', 'timeline:100%'])('links to %s', (to) => {
  expect(renderInline(`[a](<${to}>)`)).toBe(`<button type="button" data-go="${to}">a</button>`);
});

function show(html: string): HTMLElement {
  const holder = Object.assign(document.createElement('div'), { innerHTML: html });
  document.body.append(holder);
  onTestFinished(() => holder.remove());
  return holder;
}

test('code, keys and file names are not translated, whatever the author writes', () => {
  const markdown = [
    'Press <kbd>Tab</kbd> in [web.yaml](web.yaml#spec), [the file](web.yaml) or <code translate="yes">web</code>.',
    '```\nkubectl get pods\n```',
    '<pre>output</pre>',
    '<p translate="no" lang="fr" dir="rtl">Prose</p>',
  ].join('\n\n');
  const holder = show(renderMarkdown(markdown));
  const marked = [...holder.querySelectorAll('[translate="no"]')].map(({ textContent }) => textContent?.trim());
  expect(marked).toEqual(['Tab', 'web.yaml', 'web', 'kubectl get pods', 'output']);
  expect(holder.querySelector('[lang], [dir]')).toBeNull();
});

test('text in a right-to-left language keeps its code left to right', () => {
  const context = { language: { lang: 'ar', dir: 'rtl' } } as const;
  const block = show(renderMarkdown('شغّل `ls -l`\n\n```\nls\n```', context));
  const task = show(`<p>${renderInline('شغّل `ls -l`', context)}</p>`);
  const directions = (holder: Element) =>
    [...holder.querySelectorAll('p, pre, code')].map((element) => getComputedStyle(element).direction);
  expect(directions(block)).toEqual(['rtl', 'ltr', 'ltr', 'ltr']);
  expect(directions(task)).toEqual(['rtl', 'ltr']);
  expect(block.querySelector('p:lang(ar)')).not.toBeNull();
  expect(task.querySelector('span:lang(ar)')).not.toBeNull();
  expect(renderInline('', context)).toBe('');
});

test('a link opens a file whose name has an accent', () => {
  expect(renderInline('[a](menü.yaml)')).toBe('<button type="button" data-go="menü.yaml">a</button>');
});
