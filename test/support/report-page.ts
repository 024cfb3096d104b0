import type { Locator, Page } from 'playwright-core';

/** A script that opens the `<details>` elements that match a selector. */
export function expand(selector: string): string {
  return `for (const each of document.querySelectorAll('${selector}')) each.open = true`;
}

/** Whether the top and the bottom of an element are in the viewport, and no scrolled pane hides them. */
export function isInView(locator: Locator): Promise<boolean> {
  return locator.evaluate((element) => {
    const { left, width, top, bottom } = element.getBoundingClientRect();
    return [top + 2, bottom - 2].every((y) =>
      element.contains(element.ownerDocument.elementFromPoint(left + width / 2, y)),
    );
  });
}

/**
 * Measures the labels of each visible figure, and then of the timeline after a key press. A problem is a pair of labels that
 * overlap, or a label that leaves its drawing or the screen.
 */
export function labelsOf(page: Page, key: string): Promise<{ texts: string[]; problems: string[] }[]> {
  return page.evaluate(`(async () => {
    const canvas = document.querySelector('[role="application"]');
    const context = canvas.getContext('2d');
    let drawn = [];
    // Each frame begins by scaling the context.
    context.scale = (...factors) => {
      drawn = [];
      CanvasRenderingContext2D.prototype.scale.apply(context, factors);
    };
    context.fillText = (text, x, y) => {
      const size = context.measureText(text);
      const [atX, atY] = [x + canvas.getBoundingClientRect().left, y + context.getTransform().f];
      drawn.push({
        text,
        left: atX - size.actualBoundingBoxLeft,
        right: atX + size.actualBoundingBoxRight,
        top: atY - size.actualBoundingBoxAscent,
        bottom: atY + size.actualBoundingBoxDescent,
      });
      CanvasRenderingContext2D.prototype.fillText.call(context, text, x, y);
    };
    canvas.dispatchEvent(new KeyboardEvent('keydown', { key: '${key}' }));
    await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
    const figures = [...document.querySelectorAll('figure > svg')].filter((svg) => svg.checkVisibility()).map((svg) => [
      svg,
      [...svg.querySelectorAll('text:not(:empty)')].map((each) => ({ text: each.textContent, ...each.getBoundingClientRect().toJSON() })),
    ]);
    return [...figures, [canvas, drawn]].map(([drawing, labels]) => {
      const frame = drawing.getBoundingClientRect();
      const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
      const problems = labels.flatMap((label, index) => [
        ...labels.slice(0, index).filter((other) => overlap(label, other)).map((other) => label.text + ' overlaps ' + other.text),
        ...(label.left < frame.left || label.right > Math.min(frame.right, innerWidth) ? [label.text + ' is cut off'] : []),
      ]);
      return { texts: labels.map(({ text }) => text), problems };
    });
  })()`);
}
