/** Makes a function compute its result only once for each type. */
export function perType<Type extends object, Result>(
  compute: (type: Type) => Result,
): (type: Type) => Result {
  const results = new WeakMap<Type, Result>();
  return (type) => {
    let result = results.get(type);
    if (result === undefined) results.set(type, (result = compute(type)));
    return result;
  };
}
