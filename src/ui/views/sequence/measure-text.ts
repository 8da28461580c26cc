// Measures labels with the browser's fonts.

import { fontSize, type Style } from './figure.ts';

const fontWeights = { regular: 400, bold: 600 };
/** In pixels, for a browser without a canvas context. */
const fallbackCharWidth = 7;

export function textMeasurer(fontFamily: string): Style['measure'] {
  const [regular, bold] = [fontWeights.regular, fontWeights.bold].map((weight) => {
    const context = document.createElement('canvas').getContext('2d');
    if (context) context.font = `${weight} ${fontSize}px ${fontFamily}`;
    return context;
  });
  return (text, isBold) =>
    Math.ceil((isBold ? bold : regular)?.measureText(text).width ?? text.length * fallbackCharWidth);
}
