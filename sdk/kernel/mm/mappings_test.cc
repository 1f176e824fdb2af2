#include "mm/mappings.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <random>

#include "mm/page_allocator.h"
#include "mm/pages.h"
#include "testing/calls.h"
#include "tests/support/seeds.h"

DECLARE_CALL(madvise);
DECLARE_CALL(mmap2);
DECLARE_CALL(mprotect);
DECLARE_CALL(mremap);
DECLARE_CALL(munmap);

namespace kernel {
namespace {

constexpr int kAnonymous = MAP_PRIVATE | MAP_ANONYMOUS;
constexpr int kReadWrite = PROT_READ | PROT_WRITE;

// Applies random calls to a window of addresses, and to a model of each of its pages.
class MappingsModel {
 public:
  explicit MappingsModel(uint64_t seed) : random_(seed), base_(ReservePages(kPages * kPageSize)) {
    ReleasePages(base_, kPages * kPageSize);
  }
  ~MappingsModel() { Unmap(base_, kPages * kPageSize); }

  void Step() {
    const size_t count = 1 + random_() % 6;
    const size_t first = random_() % (kPages - count);
    const std::span<Page> pages(&pages_[first], count);
    const UserAddress address = base_ + first * kPageSize;
    const size_t size = count * kPageSize - random_() % 2;
    const int protection = std::array{PROT_NONE, PROT_READ, kReadWrite, kReadWrite}[random_() % 4];
    const auto mapped = static_cast<size_t>(std::ranges::count(pages, true, &Page::mapped));
    switch (random_() % 7) {
      case 0:
        ASSERT_EQ(Call(__kernel_mmap2, address, size, protection, kAnonymous | MAP_FIXED), address);
        std::ranges::fill(pages, Page{true, protection});
        break;
      case 1:
        ASSERT_EQ(Call(__kernel_mmap2, address, size, protection, kAnonymous | MAP_FIXED_NOREPLACE),
                  mapped > 0 ? -EEXIST : address);
        if (mapped == 0) std::ranges::fill(pages, Page{true, protection});
        break;
      case 2:
        ASSERT_EQ(Call(__kernel_munmap, address, size), 0);
        std::ranges::fill(pages, Page{});
        break;
      case 3:
        ASSERT_EQ(Call(__kernel_mprotect, address, size, protection), mapped < count ? -ENOMEM : 0);
        for (Page& page : pages) {
          if (!page.mapped) break;
          page.protection = protection;
        }
        break;
      case 4:
        ASSERT_EQ(Call(__kernel_madvise, address, size, MADV_DONTNEED),
                  mapped < count ? -ENOMEM : 0);
        for (Page& page : pages.first(mapped < count ? 0 : count)) page.byte = 0;
        break;
      case 5:
        Move(first, count);
        break;
      default:
        for (size_t page = first; page < first + count; ++page) {
          if (pages_[page].protection != kReadWrite) continue;
          pages_[page].byte = ByteOf(page) = static_cast<uint8_t>(random_());
        }
    }
  }

  void Check() {
    for (size_t page = 0; page < kPages; ++page) {
      const UserAddress address = base_ + page * kPageSize;
      const RegionSlice regions = RegionsIn(address, address + kPageSize);
      ASSERT_EQ(std::ranges::distance(regions), pages_[page].mapped ? 1 : 0) << "page " << page;
      ASSERT_EQ(IsMapped(address, kPageSize), pages_[page].mapped) << "page " << page;
      if (regions.empty()) continue;
      ASSERT_EQ(regions.front().protection, pages_[page].protection) << "page " << page;
      if (regions.front().protection == PROT_NONE) continue;
      ASSERT_EQ(ByteOf(page), pages_[page].byte) << "page " << page;
    }
  }

 private:
  static constexpr size_t kPages = 32;

  struct Page {
    bool mapped = false;
    int protection = PROT_NONE;
    uint8_t byte = 0;
  };

  uint8_t& ByteOf(size_t page) const {
    return *page_allocator::PointerTo(base_ + page * kPageSize);
  }

  // Moves pages elsewhere in the window, and adds one.
  void Move(size_t first, size_t count) {
    const size_t target = random_() % (kPages - count);
    const std::span<Page> pages(&pages_[first], count);
    const bool is_one_mapping = std::ranges::all_of(pages, [&](const Page& page) {
      return page.mapped && page.protection == pages[0].protection;
    });
    const bool overlaps = target < first + count && first <= target + count;
    const long result =
        Call(__kernel_mremap, base_ + first * kPageSize, count * kPageSize, (count + 1) * kPageSize,
             MREMAP_MAYMOVE | MREMAP_FIXED, base_ + target * kPageSize);
    if (!is_one_mapping || overlaps) {
      ASSERT_EQ(result, is_one_mapping ? -EINVAL : -EFAULT);
      return;
    }
    ASSERT_EQ(result, base_ + target * kPageSize);
    *std::ranges::copy(pages, &pages_[target]).out = {true, pages[0].protection};
    std::ranges::fill(pages, Page{});
  }

  std::mt19937 random_;
  UserAddress base_;
  std::array<Page, kPages> pages_;
};

TEST(Mappings, RandomCallsAgreeWithAModel) {
  const size_t reserved = ReservedBytes();
  for (const uint64_t seed : TestSeeds(4)) {
    MappingsModel model(seed);
    for (int step = 0; step < 400; ++step) {
      SCOPED_TRACE(testing::Message() << "seed " << seed << ", step " << step);
      ASSERT_NO_FATAL_FAILURE(model.Step());
      ASSERT_NO_FATAL_FAILURE(model.Check());
    }
  }
  EXPECT_EQ(ReservedBytes(), reserved);
}

TEST(Mappings, CommittingPageByPageKeepsTheTableSmall) {
  constexpr size_t kSize = 100 * kPageSize;
  const UserAddress start = Call(__kernel_mmap2, 0, kSize, PROT_NONE, kAnonymous);
  for (size_t at = 0; at < kSize / 2; at += kPageSize) {
    ASSERT_EQ(Call(__kernel_mprotect, start + at, kPageSize, kReadWrite), 0);
  }
  EXPECT_EQ(std::ranges::distance(RegionsIn(start, start + kSize)), 2);
  Unmap(start, kSize);
}

TEST(Mappings, TheKernelsPagesCannotBeReplacedOrUnmapped) {
  void* const pages = AllocatePages(kPageSize);
  EXPECT_EQ(Call(__kernel_mmap2, pages, kPageSize, kReadWrite, kAnonymous | MAP_FIXED), -ENOMEM);
  EXPECT_EQ(Call(__kernel_madvise, pages, kPageSize, MADV_DONTNEED), -ENOMEM);
  EXPECT_EQ(Call(__kernel_munmap, pages, kPageSize), 0);
  EXPECT_EQ(PageRunAt(reinterpret_cast<uintptr_t>(pages), kPageSize).owner, PageOwner::kKernel);
  FreePages(pages, kPageSize);
}

}  // namespace
}  // namespace kernel
