import { constants } from "node:zlib";
import { PNG } from "pngjs";

/**
 * Recompresses a PNG losslessly, to about four fifths of its size. Browsers filter the rows of a PNG, which does not
 * help with flat areas and repeated letters. Supports only the 8-bit RGB format that browsers write.
 */
export function recompressPng(png: Buffer): Buffer {
  const image = png.toString("latin1", 1, 4) === "PNG" ? PNG.sync.read(png) : undefined;
  if (image?.depth !== 8 || image.colorType !== 2) throw new Error("this is not a PNG of a browser");
  return PNG.sync.write(image, { colorType: 2, filterType: 0, deflateStrategy: constants.Z_DEFAULT_STRATEGY });
}
