import { expect, it } from "vitest";
import { useBrowser } from "./browser-fixture.ts";
import { recompressPng } from "./png.ts";

const browserFixture = useBrowser();

it("recompressPng makes a screenshot smaller without changing its pixels", async () => {
  const page = await browserFixture.visit();
  const png = await page.screenshot();
  const smaller = recompressPng(png);
  expect(smaller.length).toBeLessThan(png.length);
  const pixels = await Promise.all([png, smaller].map((each) => samplePixels(page, each)));
  expect(pixels[1]).toBe(pixels[0]);
  expect(new Set(pixels[0]).size).toBeGreaterThan(10);
});

/** Decodes a PNG in the browser and returns a sample of its pixels as a string. */
async function samplePixels(page: Awaited<ReturnType<typeof browserFixture.visit>>, png: Buffer): Promise<string> {
  return await page.evaluate(async (base64) => {
    const bytes = Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0));
    const image = await createImageBitmap(new Blob([bytes], { type: "image/png" }));
    const pen = new OffscreenCanvas(image.width, image.height).getContext("2d");
    pen?.drawImage(image, 0, 0);
    const { data } = pen?.getImageData(0, 0, image.width, image.height) ?? { data: [] };
    let text = "";
    for (let at = 0; at < data.length; at += 97) text += String.fromCharCode(data[at] ?? 0);
    return `${image.width} ${image.height} ${text}`;
  }, png.toString("base64"));
}
