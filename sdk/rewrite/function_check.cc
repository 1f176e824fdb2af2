#include "function_check.h"

#include <algorithm>
#include <array>
#include <optional>

#include "atomic_access.h"
#include "stack_effects.h"

namespace backtab {
namespace {

// Every type at the position of its own value, so that one can be viewed as a list.
constexpr auto kSingleTypes = [] {
  std::array<char, 0x80> types = {};
  for (std::size_t i = 0; i < types.size(); ++i) types[i] = static_cast<char>(i);
  return types;
}();

class FunctionChecker : CheckingReader {
 public:
  FunctionChecker(const Declarations& declared, std::string_view body)
      : CheckingReader(body), declared_(declared) {}

  const char* Run(const Signature& signature) {
    Expect(module_.size() <= 7'654'321,
           "has more than the 7,654,321 bytes of code that engines allow; compile it with -Os, or "
           "split it");
    Expect(signature.parameters.size() <= 1000,
           "has more than the 1,000 parameters that engines allow; pass them in a structure");
    locals_ = signature.parameters;
    for (std::uint32_t groups = Number32(); understood_ && groups > 0; --groups) {
      const std::uint32_t count = Number32();
      if (Expect(locals_.size() + std::uint64_t{count} <= 50'000,
                 "has more than the 50,000 local variables that engines allow; compile it with "
                 "-O1, or split it")) {
        locals_.append(count, ReadTypeInCode());
      }
    }
    Begin({kBlock, {}, signature.results});
    while (!blocks_.empty() && Expect(position_ < module_.size(), "missing end")) Check(Byte());
    Expect(position_ == module_.size(), "code after the end");
    return fault();
  }

 private:
  enum : std::uint8_t {
    kTableGet = 0x25,
    kTableSet = 0x26,
    kMemorySize = 0x3f,
    kMemoryGrow = 0x40,
  };
  // The type of the operands that unreachable code finds on an empty stack.
  static constexpr char kAnyType = 0;
  static constexpr const char* kMismatch = "type mismatch";
  static constexpr const char* kUnknownOpcode = "unknown instruction";

  struct Block {
    std::uint8_t opcode;
    std::string_view parameters;
    std::string_view results;
    std::size_t height = 0;  // of the operand stack below it
    bool is_reachable = true;
  };

  void ReadSection(const Section& /*section*/) override {}

  void Check(std::uint8_t opcode) {
    switch (opcode) {
      case kNop:
        return;
      case kUnreachable:
        return Leave({});
      case kBlock:
      case kLoop:
      case kIf:
      case kTryTable:
        return CheckBlock(opcode);
      case kElse:
      case kEnd:
        return CheckEnd(opcode);
      case kThrow:
        return Leave(TypeOf(declared_.tags, "unknown tag").parameters);
      case kThrowReference:
        Pop(kExceptionReference);
        return Leave({});
      case kBranch:
        return Leave(ReadLabel());
      case kBranchIf: {
        const std::string_view types = ReadLabel();
        Pop(kI32);
        PopAll(types);
        return PushAll(types);
      }
      case kBranchTable:
        return CheckBranchTable();
      case kReturn:
        return Leave(blocks_[0].results);
      case kCall:
      case kReturnCall:
        return CheckCall(opcode, TypeOf(declared_.functions, "unknown function"));
      case kCallIndirect:
      case kReturnCallIndirect: {
        const Signature& type = ReadType();
        Expect(ReadTable() == kFunctionReference, kMismatch);
        Pop(kI32);
        return CheckCall(opcode, type);
      }
      case kDrop:
        Pop(kAnyType);
        return;
      case kSelect:
      case kTypedSelect:
        return CheckSelect(opcode);
      case kLocalGet:
      case kLocalSet:
      case kLocalTee: {
        const char type = ElementOf(locals_, "unknown local");
        if (opcode != kLocalGet) Pop(type);
        if (opcode != kLocalSet) Push(type);
        return;
      }
      case kGlobalGet:
      case kGlobalSet: {
        const auto [type, is_mutable] = ElementOf(declared_.globals, "unknown global");
        if (opcode == kGlobalGet) return Push(type);
        Pop(type);
        Expect(is_mutable, "immutable global");
        return;
      }
      case kTableGet:
        Pop(kI32);
        return Push(ReadTable());
      case kTableSet:
        return PopAll(std::string{kI32, ReadTable()});
      case kNullReference:
      case kIsNullReference:
      case kReferenceToFunction:
      case kReferencePrefix:
        return CheckReference(opcode);
      case kBulkPrefix:
        return CheckBulk(Number32());
      case kVectorPrefix:
        return CheckVector(Number32());
      case kAtomicPrefix:
        return CheckAtomic(Number32());
      default:
        return CheckPlain(opcode);
    }
  }

  void CheckBlock(std::uint8_t opcode) {
    Block block = {opcode, {}, {}};
    if (const std::uint8_t first = Byte(); understood_ && first != kNoResult) {
      --position_;
      if (first > kNoResult && first < 0x80) {
        ReadTypeInCode();
        block.results = {&kSingleTypes[first], 1};
      } else {
        const Signature& type = ReadType();
        block = {opcode, type.parameters, type.results};
      }
    }
    if (opcode == kTryTable) List([this] { CheckHandler(); });
    if (opcode == kIf) Pop(kI32);
    PopAll(block.parameters);
    Begin(block);
  }

  void CheckHandler() {
    const std::uint8_t kind = Byte();
    Expect(kind <= kCatchAnyReference, "unknown handler");
    std::string types = kind < kCatchAny ? TypeOf(declared_.tags, "unknown tag").parameters : "";
    if (kind % 2 == 1) types += char{kExceptionReference};
    Expect(ReadLabel() == types, kMismatch);
  }

  void CheckEnd(std::uint8_t opcode) {
    const Block block = blocks_.back();
    Expect(opcode == kEnd || block.opcode == kIf, "else without if");
    PopAll(block.results);
    Expect(stack_.size() == block.height, kMismatch);
    blocks_.pop_back();
    if (opcode == kElse) return Begin({kElse, block.parameters, block.results});
    Expect(block.opcode != kIf || block.parameters == block.results, kMismatch);
    PushAll(block.results);
  }

  void CheckBranchTable() {
    Pop(kI32);
    const std::uint32_t count = Number32();
    std::size_t arity = 0;
    for (std::uint64_t i = 0; understood_ && i <= count; ++i) {
      const std::string_view types = ReadLabel();
      Expect(i == 0 || types.size() == arity, kMismatch);
      arity = types.size();
      const std::vector<char> before = stack_;
      PopAll(types);
      stack_ = before;
    }
    Leave({});
  }

  void CheckCall(std::uint8_t opcode, const Signature& type) {
    PopAll(type.parameters);
    if (opcode < kReturnCall) return PushAll(type.results);
    Expect(type.results == blocks_[0].results, kMismatch);
    Leave({});
  }

  void CheckSelect(std::uint8_t opcode) {
    char type = kAnyType;
    if (opcode == kTypedSelect && Expect(Number32() == 1, kMismatch)) type = ReadTypeInCode();
    Pop(kI32);
    type = Pop(Pop(type));
    Expect(opcode == kTypedSelect || type == kAnyType || type >= kV128, kMismatch);
    Push(type);
  }

  void CheckReference(std::uint8_t opcode) {
    constexpr std::uint32_t kTest = 20;
    if (opcode == kReferenceToFunction) {
      Expect(declared_.referenced.contains(Number32()), "undeclared function reference");
      return Push(kFunctionReference);
    }
    if (opcode == kNullReference) {
      const std::uint8_t type = Byte();
      if (!IsPlainReference(type)) GiveUp();
      return Push(static_cast<char>(type));
    }
    if (opcode == kReferencePrefix) {
      if (const std::uint32_t second = Number32(); second != kTest && second != kTest + 1) GiveUp();
      Number();
    }
    Expect(Pop(kAnyType) < kV128, kMismatch);
    Push(kI32);
  }

  void CheckPlain(std::uint8_t opcode) {
    // Of legacy exceptions, typed references and stack switching.
    constexpr std::string_view kProposed =
        "\x06\x07\x09\x14\x15\x18\x19\xd3\xd4\xd5\xd6\xe0\xe1\xe2\xe3\xe4\xe5\xe6";
    constexpr std::string_view kAlignments = "23230011001122232301012";
    const std::optional<StackEffect> effect = EffectOf(opcode);
    if (!effect) {
      if (kProposed.find(static_cast<char>(opcode)) != std::string_view::npos) GiveUp();
    } else if (opcode <= kLastStoreOpcode) {
      ReadAccess(kAlignments[opcode - kFirstLoadOpcode]);
    } else if (opcode == kMemorySize || opcode == kMemoryGrow) {
      ReadMemory();
    } else if (opcode == kI32Constant || opcode == kI64Constant) {
      ReadConstant(opcode == kI32Constant ? 32 : 64);
    } else {
      Operands(opcode);
    }
    Apply(effect);
  }

  void CheckBulk(std::uint32_t opcode) {
    switch (opcode) {
      case 8:  // memory.init
      case 9:  // data.drop
        Index(declared_.data_segments, "unknown data segment");
        if (opcode == 8) ReadMemory();
        break;
      case 10:  // memory.copy
        ReadMemory();
        [[fallthrough]];
      case 11:  // memory.fill
        ReadMemory();
        break;
      case 12:  // table.init
      case 13:  // elem.drop
        Index(declared_.element_segments, "unknown element segment");
        if (opcode == 12) Expect(ReadTable() == kFunctionReference, kMismatch);
        break;
      case 14: {  // table.copy
        const char target = ReadTable();
        Expect(ReadTable() == target, kMismatch);
        break;
      }
      case 15:  // table.grow
        PopAll(std::string{ReadTable(), kI32});
        return Push(kI32);
      case 16:  // table.size
        ReadTable();
        break;
      case 17:  // table.fill
        return PopAll(std::string{kI32, ReadTable(), kI32});
      default:
        if (opcode > 17) GiveUp();
    }
    Apply(EffectOf(kBulkPrefix, opcode));
  }

  void CheckVector(std::uint32_t opcode) {
    constexpr std::array<std::uint32_t, 20> kGaps = {0x9a, 0xa2, 0xa5, 0xa6, 0xaf, 0xb0, 0xb2,
                                                     0xb3, 0xb4, 0xbb, 0xc2, 0xc5, 0xc6, 0xcf,
                                                     0xd0, 0xd2, 0xd3, 0xd4, 0xe2, 0xee};
    constexpr std::array<int, 14> kLanes = {16, 16, 16, 8, 8, 8, 4, 4, 2, 2, 4, 4, 2, 2};
    const auto read_lane = [this](int lanes) { Expect(Byte() < lanes, "unknown lane"); };
    const std::optional<StackEffect> effect = EffectOf(kVectorPrefix, opcode);
    if (!effect) GiveUp();
    Expect(!std::ranges::binary_search(kGaps, opcode), kUnknownOpcode);
    if (opcode <= 0x0b) {  // loads, and v128.store
      ReadAccess("433333301234"[opcode]);
    } else if (opcode == 0x0c) {  // v128.const
      Skip(16);
    } else if (opcode == 0x0d) {  // i8x16.shuffle
      for (int i = 0; i < 16; ++i) read_lane(32);
    } else if (opcode >= 0x15 && opcode <= 0x22) {  // extract_lane and replace_lane
      read_lane(kLanes[opcode - 0x15]);
    } else if (opcode >= 0x54 && opcode <= 0x5d) {  // load_lane, store_lane and load_zero
      ReadAccess("0123012323"[opcode - 0x54]);
      if (opcode <= 0x5b) read_lane(16 >> opcode % 4);
    }
    Apply(effect);
  }

  void CheckAtomic(std::uint32_t opcode) {
    enum : std::uint8_t { kNotify, kWait32, kWait64, kAtomicFence };
    const AtomicAccess access = {static_cast<std::uint8_t>(opcode), 0};
    if (opcode == kAtomicFence) {
      Expect(Byte() == 0, kUnknownOpcode);
    } else if (opcode <= kWait64) {
      ReadAccess("223"[opcode], true);
      if (opcode != kNotify) Pop(kI64);
      Pop(opcode == kWait64 ? kI64 : kI32);
      Push(Pop(kI32));
    } else if (Expect(opcode == access.opcode && AtomicAccess::IsOne(access.opcode),
                      kUnknownOpcode)) {
      ReadAccess("2301012"[(opcode - 0x10) % 7], true);
      CheckCall(kCall, SignatureOfFunction(access));
    }
  }

  // `natural` is a digit: the binary logarithm of the access's size.
  void ReadAccess(char natural, bool is_atomic = false) {
    constexpr std::uint32_t kNamesMemory = 0x40;
    const std::uint32_t flags = Number32();
    if ((flags & kNamesMemory) != 0) ReadMemory();
    Expect(declared_.memories > 0, "unknown memory");
    const std::uint32_t alignment = flags & ~kNamesMemory;
    const auto most = static_cast<std::uint32_t>(natural - '0');
    Expect(is_atomic ? alignment == most : alignment <= most, "wrong alignment");
    Expect(Number() <= UINT32_MAX, "number too large");
  }

  // The bits of the last possible byte that the type has no room for must repeat the sign.
  void ReadConstant(int bits) {
    std::uint8_t byte = Byte();
    for (; bits > 7 && byte >= 0x80; bits -= 7) byte = Byte();
    Expect(bits > 7 || byte >> (bits - 1) == 0 || byte >> (bits - 1) == 0x7f >> (bits - 1),
           "number too large");
  }

  // The linker copies code, which may therefore have types that the other sections cannot.
  char ReadTypeInCode() {
    if (position_ < module_.size() && IsProposedType(static_cast<std::uint8_t>(module_[position_])))
      GiveUp();
    return ReadValueType();
  }

  void ReadMemory() { Index(declared_.memories, "unknown memory"); }
  char ReadTable() { return ElementOf(declared_.tables, "unknown table"); }
  const Signature& ReadType() { return TypeAt(Index(declared_.types.size(), "unknown type")); }
  const Signature& TypeOf(const std::vector<std::size_t>& types, const char* fault) {
    return TypeAt(ElementOf(types, fault));
  }
  // After a fault any type will do, and the function's own shows that there is one.
  const Signature& TypeAt(std::size_t index) const {
    return declared_.types[understood_ ? index : 0];
  }

  // Returns the types that a branch to the label takes along.
  std::string_view ReadLabel() {
    const std::size_t depth = Index(blocks_.size(), "unknown label");
    if (!understood_) return {};
    const Block& block = blocks_[blocks_.size() - 1 - depth];
    return block.opcode == kLoop ? block.parameters : block.results;
  }

  void Begin(Block block) {
    block.height = stack_.size();
    blocks_.push_back(block);
    PushAll(block.parameters);
  }

  // For an instruction that takes these operands and never goes on to the next one.
  void Leave(std::string_view types) {
    PopAll(types);
    stack_.resize(blocks_.back().height);
    blocks_.back().is_reachable = false;
  }

  void Apply(const std::optional<StackEffect>& effect) {
    Expect(effect.has_value(), kUnknownOpcode);
    if (!effect) return;
    PopAll({effect->types.data(), effect->operands});
    if (effect->result != kNoResult) Push(static_cast<char>(effect->result));
  }

  // Returns the more specific of the expected type and the operand's.
  char Pop(char expected) {
    if (stack_.size() == blocks_.back().height) {
      Expect(!blocks_.back().is_reachable, kMismatch);
      return expected;
    }
    const char type = stack_.back();
    stack_.pop_back();
    Expect(type == expected || type == kAnyType || expected == kAnyType, kMismatch);
    return type == kAnyType ? expected : type;
  }
  void PopAll(std::string_view types) {
    for (std::size_t i = types.size(); i > 0; --i) Pop(types[i - 1]);
  }
  void Push(char type) { stack_.push_back(type); }
  void PushAll(std::string_view types) {
    for (const char type : types) Push(type);
  }

  const Declarations& declared_;
  std::string locals_;       // their types, parameters first
  std::vector<char> stack_;  // the types of the operands
  std::vector<Block> blocks_;
};

}  // namespace

void CheckingReader::GiveUp() { Expect(false, nullptr); }

std::uint32_t CheckingReader::Number32() {
  const std::size_t begin = position_;
  const std::uint64_t number = Number();
  Expect(position_ - begin <= 5 && number <= UINT32_MAX, "number too large");
  return static_cast<std::uint32_t>(number);
}

std::size_t CheckingReader::Index(std::size_t count, const char* fault) {
  const std::size_t index = Number32();
  Expect(index < count, fault);
  return index;
}

char CheckingReader::ReadValueType() {
  const std::uint8_t type = Byte();
  Expect((type >= kV128 && type <= kI32) || IsPlainReference(type), "unknown value type");
  return static_cast<char>(type);
}

const char* CheckFunction(const Declarations& module, const Signature& signature,
                          std::string_view body) {
  return FunctionChecker(module, body).Run(signature);
}

}  // namespace backtab
