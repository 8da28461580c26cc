// Renders an SVG file of a lesson.
//
// Plain shapes that use the classes of diagram.css are inlined, so they follow the theme. They have no IDs, styles or
// URLs. Any other SVG becomes an <img>, in which the browser isolates styles and blocks scripts and requests.

import DOMPurify from 'dompurify';
import './diagram.css';
import { parseSvg, svgError } from '../format/images.ts';
import stylesheet from './diagram.css?raw';

const themeClass = /^(box|group|line|arrow|both|dashed|accent|ok|warn|bad|small|bold|mono|start|end)$/;
const themedShape = ':is(.box, .group, .line, .arrow):not([fill], [stroke], [style])';

const absoluteLength = /^[\d.]+(px|pt|pc|mm|cm|in)?$/;
/** With this scale, 12 px labels are about the size of the surrounding text, which the presenter view enlarges. */
const pixelsPerEm = 11;

const plainShapes = {
  ALLOWED_TAGS: 'svg title desc g rect circle ellipse line polyline polygon path text tspan'.split(' '),
  ALLOWED_ATTR: `class viewBox transform x y dx dy width height rx ry cx cy r x1 y1 x2 y2 points d opacity
    dominant-baseline text-anchor font-size font-style font-weight stroke-width stroke-dasharray`.split(/\s+/),
  ALLOW_DATA_ATTR: false,
  ALLOW_ARIA_ATTR: false,
};

// draw.io and Mermaid write their labels as HTML in <foreignObject>
const anyDrawing = {
  ADD_TAGS: ['foreignObject', 'use'],
  ADD_ATTR: ['dominant-baseline'],
  HTML_INTEGRATION_POINTS: { foreignobject: true },
};

const sanitize = (source: string, config: typeof plainShapes | typeof anyDrawing) =>
  DOMPurify.sanitize(source, { ...config, RETURN_DOM_FRAGMENT: true })?.querySelector('svg');

const serialize = (element: Element) => new XMLSerializer().serializeToString(element);

const create = <Name extends 'path' | 'style'>(name: Name) =>
  document.createElementNS('http://www.w3.org/2000/svg', name);

function pathData(shape: Element): string {
  const ends = ['x1', 'y1', 'x2', 'y2'].map((name) => shape.getAttribute(name) ?? 0);
  return shape.getAttribute('d') ?? `M${shape.getAttribute('points') ?? ends}`;
}

/** A <marker> needs a unique ID, but the same HTML is in the page twice: once for the screen and once for print. */
function addArrowheads(shape: Element): void {
  const path = create('path');
  path.setAttribute('d', pathData(shape));
  const length = path.getTotalLength();
  if (!(length > 0 && Number.isFinite(length))) return;
  const ends = shape.closest('.both') ? [0, length] : [length];
  for (const end of ends) {
    const { x, y } = path.getPointAtLength(end);
    // The point one unit inside the path, from either end, gives the arrow's direction.
    const before = path.getPointAtLength(Math.abs(end - 1));
    const angle = (Math.atan2(y - before.y, x - before.x) * 180) / Math.PI;
    const head = create('path');
    head.setAttribute('class', 'arrowhead');
    head.setAttribute('d', 'M1 0L-7 3.75V-3.75z');
    head.setAttribute('transform', `${shape.getAttribute('transform') ?? ''} translate(${x} ${y}) rotate(${angle})`);
    shape.after(head);
  }
}

function applyTheme(svg: SVGSVGElement): void {
  for (const element of svg.querySelectorAll('[class]'))
    element.setAttribute('class', [...element.classList].filter((name) => themeClass.test(name)).join(' '));
  for (const shape of svg.querySelectorAll(':is(path, line, polyline):is(.arrow, .arrow *)')) addArrowheads(shape);
  svg.setAttribute('class', 'diagram');
  svg.removeAttribute('transform');
}

/** Makes the drawing scale with its container, and returns its natural width in pixels, or 0 if it has none. */
function makeScalable(svg: SVGSVGElement): number {
  const [width, height] = (['width', 'height'] as const).map((name) =>
    absoluteLength.test(svg.getAttribute(name) ?? '') ? svg[name].baseVal.value : 0,
  );
  if (!svg.hasAttribute('viewBox') && width && height) svg.setAttribute('viewBox', `0 0 ${width} ${height}`);
  for (const name of ['width', 'height', 'max-width']) {
    svg.removeAttribute(name);
    svg.style.removeProperty(name);
  }
  return width || (svg.viewBox.baseVal?.width ?? 0);
}

function asImage(svg: SVGSVGElement): HTMLImageElement {
  svg.style.colorScheme = 'light';
  // Mermaid sizes labels for the author's font, and would clip a wider fallback
  for (const label of svg.querySelectorAll('foreignObject')) label.style.overflow = 'visible';
  const image = document.createElement('img');
  image.className = 'diagram';
  image.src = `data:image/svg+xml,${encodeURIComponent(serialize(svg))}`;
  return image;
}

/** Returns undefined if the source is not valid SVG. Without a description, the SVG's title is its accessible name. */
export function renderDiagram(source: string, description: string): Element | undefined {
  if (svgError('', source)) return undefined;
  const original = parseSvg(source);
  const isThemed = original.querySelector(themedShape) && !original.querySelector('style');
  const isInline =
    isThemed && !original.querySelector('[fill], [stroke], [style], defs, marker, use, image, foreignObject');
  const svg = sanitize(serialize(original.documentElement), isInline ? plainShapes : anyDrawing);
  if (!svg) return undefined;
  const width = makeScalable(svg);
  if (isThemed) applyTheme(svg);
  if (isThemed && !isInline) svg.append(Object.assign(create('style'), { textContent: stylesheet }));

  const element = isInline ? svg : asImage(svg);
  const name = description || svg.querySelector(':scope > title')?.textContent || 'Diagram';
  element.setAttribute(isInline ? 'aria-label' : 'alt', name);
  if (isInline) element.setAttribute('role', 'img');
  if (width > 0) element.style.maxWidth = `${(width / pixelsPerEm).toFixed(1)}em`;
  return element;
}
