/** The typed array for a list, by the kind of its items. */
export const typedArrays: Readonly<Record<string, TypedArrayClass | undefined>> = {
  ...{ s8: Int8Array, u8: Uint8Array, s16: Int16Array, u16: Uint16Array },
  ...{ s32: Int32Array, u32: Uint32Array, s64: BigInt64Array, u64: BigUint64Array },
  ...{ f32: Float32Array, f64: Float64Array },
};

/** The constructor of a typed array. */
export interface TypedArrayClass {
  new (
    source: ArrayBuffer | ArrayLike<number> | number,
  ): ArrayBufferView<ArrayBuffer> & Record<number, unknown>;
  readonly name: string;
}
