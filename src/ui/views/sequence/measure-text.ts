// Measures labels with the browser's fonts.

import { fontSize, type Style } from './figure.ts';

export function textMeasurer(fontFamily: string): Style['measure'] {
  const [regular, bold] = [400, 600].map((weight) => {
    const context = document.createElement('canvas').getContext('2d');
    if (context) context.font = `${weight} ${fontSize}px ${fontFamily}`;
    return context;
  });
  return (text, isBold) => Math.ceil((isBold ? bold : regular)?.measureText(text).width ?? text.length * 7);
}
