import { afterEach, expect, test } from 'vitest';
import { svgError } from '../format/images.ts';
import { renderMarkdown } from './markdown.ts';

const svg = (content: string, size = 'viewBox="0 0 110 55"') =>
  `<svg xmlns="http://www.w3.org/2000/svg" ${size}>${content}</svg>`;
const box = '<rect class="box accent" width="110" height="55"/>';
const holder = document.createElement('div');
afterEach(() => holder.remove());

function show(text: string, markdown = '![A pod.](diagrams/a%20b.svg)') {
  holder.style.cssText = 'width: 300px; font-size: 20px';
  holder.innerHTML = renderMarkdown(markdown, { diagrams: [{ name: 'diagrams/a b.svg', text }] });
  document.body.append(holder);
}
const find = (selector: string) => holder.querySelector(selector) as Element;

async function centrePixel(): Promise<number[]> {
  const image = find('img') as HTMLImageElement;
  await image.decode();
  const context = new OffscreenCanvas(20, 10).getContext('2d');
  context?.drawImage(image, 0, 0, 20, 10);
  return [...(context?.getImageData(10, 5, 1, 1).data ?? [])];
}

test('a diagram with theme classes follows the theme and has an accessible name', () => {
  show(svg(`${box}<text>Pod</text>`));
  holder.style.setProperty('--ink', 'rgb(1, 2, 3)');
  expect(getComputedStyle(find('text'))).toMatchObject({ fill: 'rgb(1, 2, 3)', fontSize: '12px' });
  expect(find('[role=img]').ariaLabel).toBe('A pod.');
  show(svg(`<title>A node</title>${box}`), '<img src="./diagrams/a b.svg">');
  expect(find('[role=img]').ariaLabel).toBe('A node');
});

test.each(['viewBox="0 0 110 55"', 'width="110" height="55px"'])('scales up to a maximum width: %s', (size) => {
  show(svg(box, size));
  expect(find('svg').getBoundingClientRect()).toMatchObject({ width: 200, height: 100 });
  holder.style.width = '80px';
  expect(find('svg').getBoundingClientRect()).toMatchObject({ width: 80, height: 40 });
});

test('arrows get heads that point along the line', () => {
  show(svg('<path class="arrow" d="M0 0H8V16"/><g class="arrow both"><line x2="32"/></g><path class="arrow" d=""/>'));
  expect([...holder.querySelectorAll('.arrowhead')].map((head) => head.getAttribute('transform')?.trim())).toEqual([
    'translate(8 16) rotate(90)',
    'translate(32 0) rotate(0)',
    'translate(0 0) rotate(180)',
  ]);
});

test('an inline diagram has no scripts, URLs, IDs or page classes', () => {
  show(
    svg(
      `${box}<script>x()</script><a href="/x"><g id="app" class="btn" onclick="x()" data-run="ls" mask="url(/x)"/></a>`,
    ),
  );
  expect(find('svg').outerHTML).not.toMatch(/script|href|id=|btn|onclick|data-|url/);
});

test('a diagram with its own styles is an isolated image on white', async () => {
  const label = '<foreignObject><div xmlns="http://www.w3.org/1999/xhtml">Label<br/></div></foreignObject>';
  show(
    svg(`<style><![CDATA[p { display: none } svg > rect { fill: red }]]></style><script>x()</script>${label}${box}`),
  );
  expect(await centrePixel()).toEqual([255, 0, 0, 255]);
  expect(getComputedStyle(find('p')).display).toBe('block');
  expect(getComputedStyle(find('img[alt="A pod."]')).backgroundColor).toBe('rgb(255, 255, 255)');
  expect(decodeURIComponent(find('img').outerHTML)).toMatch(/overflow: visible.*Label/);
  expect(find('img').outerHTML).not.toContain('script');
});

test('theme classes mixed with custom colours use the light theme', async () => {
  show(svg(`${box}<circle r="2" fill="red"/>`));
  expect(await centrePixel()).toEqual([224, 238, 250, 255]);
});

test('a missing, external or broken image is replaced by its description', () => {
  const broken = svg('\n\n<text>a & b</text>');
  show(broken, '![One](x.svg) [![Two](/x.png)](web.yaml) ![Three](<diagrams/a b.svg>)');
  expect(holder.textContent?.trim()).toBe('One Two Three');
  expect(find('img, svg')).toBeNull();
  expect(svgError('a.svg', broken)?.message).toMatch(/^a\.svg:3: invalid SVG/);
});

test('every bundled diagram is valid and follows the theme', () => {
  const files = import.meta.glob<string>('../../../lessons/**/*.svg', {
    query: '?raw',
    import: 'default',
    eager: true,
  });
  const unthemed = Object.entries(files).filter(([, text]) => {
    show(text);
    return !find('svg.diagram');
  });
  expect(unthemed.map(([path]) => path)).toEqual([]);
});
