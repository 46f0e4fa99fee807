/** All user-visible messages of the language. */
export const errorMessages = {
  // Compile errors
  duplicate: (name: string, where: string): string =>
    `\`${name}\` is already declared in ${where}. Rename one of the declarations.`,
  unknown: (name: string, near: string | undefined): string =>
    `\`${name}\` is not defined${near === undefined ? "." : `; did you mean \`${near}\`?`}`,
  unsupported: (what: string, instead: string): string => `${what} not supported; ${instead}.`,
  assignedConstant: (name: string): string =>
    `Cannot assign to \`${name}\`: it is a constant. Declare it with \`let\`.`,
  assignedGlobal: (name: string): string =>
    `Cannot assign to \`${name}\`: it is provided by the runtime. Modify its fields instead.`,
  assignedFunction: (name: string): string => `Cannot assign to \`${name}\`: it is a function.`,
  assignedTop: (name: string): string => `Cannot assign to \`${name}\`: top-level declarations are immutable.`,
  usedEarly: (name: string): string => `\`${name}\` is used before its declaration. Move the declaration up.`,
  notAwaited: (name: string): string => `\`${name}\` is asynchronous: write \`await ${name}(…)\`.`,
  awaitOutside: "`await` is allowed only inside an `async` function.",
  topOnlyConstants: "Only functions, constants and types are allowed at the top level.",
  topLet: "Top-level variables must be declared with `const`.",
  reservedName: (name: string): string => `\`${name}\` is a reserved name.`,
  noMethod: (name: string): string => `\`${name}\` is not supported.`,
  loose: "Compare with `===` and `!==`; `==` and `!=` are allowed only with `null`.",
  textTooLarge: "The code is too large or too deeply nested.",
  topFailed: (message: string): string => `Error in a top-level constant: ${message}`,

  // Runtime errors
  tooLongStep: "This statement runs too long. Check it for an infinite loop.",
  tooManyFrames: (limit: number): string => `The call stack exceeds ${limit} frames. Check for infinite recursion.`,
  listTooLong: (limit: number): string => `An array must have at most ${limit} elements.`,
  textTooLong: (limit: number): string => `A string must have at most ${limit} characters.`,
  threadTooLarge: (limit: number): string => `The program exceeds the memory limit of ${limit} values.`,
  tooDeepValue: "This value is too deeply nested. Check it for a circular reference.",
  tooLargeValue: (limit: number): string => `This value is too large to copy: it contains more than ${limit} values.`,
  functionNotCopied: (name: string): string =>
    `Cannot send or copy ${name ? `the function ${name}` : "a function"}; only data can be sent. Send its name instead.`,
  foreignFunction: "This function belongs to a different program.",
  internal: (message: string): string => `Internal interpreter error: ${message}`,
  uncaught: (value: string): string => `Uncaught exception: ${value}`,
  notAFunction: (what: string, value: string): string => `${what} is not a function: it is ${value}.`,
  methodMissing: (name: string, owner: string): string => `Cannot call \`${name}\` on ${owner}: no such method.`,
  methodAsValue: (name: string): string => `The method \`${name}\` must be called directly, as in \`list.${name}(…)\`.`,
  readOfNothing: (name: string, value: string): string => `Cannot read \`${name}\` of ${value}.`,
  writeOfNothing: (name: string, value: string): string => `Cannot set \`${name}\` of ${value}.`,
  notAContainer: (value: string): string =>
    `The target of a field assignment must be an object or an array, got ${value}.`,
  frozen: "Cannot modify a top-level constant. Copy it first, as in `{ ...value }`.",
  refusedName: (name: string): string => `The field name \`${name}\` is not allowed.`,
  badIndex: (index: string, length: number): string =>
    `Index ${index} is out of range for an array of ${length} elements; use \`push\` to append.`,
  badLength: (length: string): string => `Cannot set the array length to ${length}; the length can only be reduced.`,
  badKey: (value: string): string => `A field name must be a string or a number, got ${value}.`,
  noDelete: "`delete` works only on fields of objects; use `filter` or `slice` for arrays.",
  notIterable: (value: string): string => `Only arrays and strings are iterable, got ${value}.`,
  notSpreadable: (value: string): string => `Only objects can be spread into an object, got ${value}.`,
  notInObject: (value: string): string => `The right operand of \`in\` must be an object, got ${value}.`,
  notANumber: (value: string): string => `The operands must be numbers or strings, got ${value}.`,
  noGlobal: (name: string): string => `\`${name}\` is not available in this context.`,
  unset: (name: string): string => `\`${name}\` is used before it is initialized.`,
  asyncCallback: (caller: string): string =>
    `The callback of \`${caller}\` must not be \`async\`. Use a \`for\` loop with \`await\` instead.`,
  hostInSyncCode: (host: string): string => `\`${host}\` is asynchronous and cannot be called from synchronous code.`,
  notAwaitedCall: (name: string): string => `${name} is \`async\`: write \`await\` before the call.`,
  needsFunction: (caller: string, value: string): string => `\`${caller}\` requires a function, got ${value}.`,
  needsComparison: "`sort` requires a comparison function, as in `list.sort((a, b) => a - b)`.",
  needsArgument: (caller: string, expected: string, value: string): string =>
    `\`${caller}\` requires ${expected}, got ${value}.`,
  emptyReduce: "`reduce` of an empty array requires an initial value.",
  atStart: (name: string): string => `Cannot start: the function \`${name}\` is not defined.`,
} as const;
