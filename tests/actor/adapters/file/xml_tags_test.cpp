#include "actors/adapters/file/xml_tags.hpp"

#include <string>

#include <gtest/gtest.h>

namespace mainstay::adapters {
namespace {

// Describes the tags in `text`. An opening tag `a` with two attributes appears as "<a2 ", and its
// closing tag as "a> ".
std::string tags_of(std::string_view text) {
  XmlTags tags{text};
  std::string all;
  for (;;) {
    const auto tag = tags.next();
    if (!tag) return all + tag.error().message;
    if (!*tag) return all;
    const std::string name{(*tag)->name};
    if ((*tag)->opens) all += "<" + name + std::to_string((*tag)->attributes) + " ";
    if ((*tag)->closes) all += name + "> ";
  }
}

TEST(XmlTags, AreFoundBesideWhatOnlyLooksLikeThem) {
  EXPECT_EQ(tags_of("<?xml version='1.0'?><!DOCTYPE a [<!ELEMENT a (b)> <!-- ' > -->]>\n"
                    "<a x='>' y = \"<c>\"><!-- <d> --><![CDATA[<e>]]><b/>a > b<?f <g>?></a >\n"),
            "<a2 <b0 b> a> ");
}

TEST(XmlTags, WhatDoesNotFitIsToldWithItsLine) {
  EXPECT_EQ(tags_of("<a>\n</b>"),
            "<a0 line 2: invalid XML: 'b' has a closing tag here, but the element that must be "
            "closed next is 'a'");
  EXPECT_EQ(tags_of("<a><b>"),
            "<a0 <b0 line 1: invalid XML: the file ends inside the element 'b'. The file may be "
            "truncated");
  EXPECT_EQ(tags_of("<a/>\n<b/>"),
            "<a0 a> line 2: invalid XML: an XML file must have only one root element, but this "
            "file has a second one named 'b'");
  EXPECT_EQ(tags_of("<a b='1>"), "line 1: invalid XML: a quoted value has no closing quote");
  EXPECT_EQ(tags_of("<a"), "line 1: invalid XML: the tag 'a' is not closed");
  EXPECT_EQ(tags_of("<!DOCTYPE a [ <a/>"), "line 1: invalid XML: a DTD declaration is not closed");
  EXPECT_EQ(tags_of("a,b"), "line 1: invalid XML: there is text before the root element");
  EXPECT_EQ(tags_of(""), "line 1: invalid XML: there is no root element");
}

}  // namespace
}  // namespace mainstay::adapters
